# "sam build" reads this template, which only makes it run the Makefile in this folder. That writes dist/videos.yaml,
# which the other commands of sam use. template.yaml in the repository's root cannot serve for this, because it
# depends on the architecture of the build, and sam does not let a build change its template.
Transform: AWS::Serverless-2016-10-31

# No value is allowed, because a deployment of this template would delete the API of an existing stack.
Parameters:
  RunSamDeployWithoutATemplateFile:
    Type: String
    AllowedPattern: "a^"
    ConstraintDescription: This template only serves sam build. Deploy dist/videos.yaml.

Resources:
  VideosFunction:
    Type: AWS::Serverless::Function
    Metadata: {BuildMethod: makefile}
    Properties: {CodeUri: ., Handler: bootstrap, Runtime: provided.al2023}

# The checks that checkov runs on template.yaml, with the reason for each exception:
#   scripts/test/check-platform.sh checkov
file: [template.yaml]
framework: [cloudformation]
compact: true
quiet: true
skip-download: true
skip-check:
  - CKV_AWS_73 # X-Ray costs money; Tracing=on enables it
  - CKV_AWS_76 # an access log costs money, and needs a role that the account may not have; AccessLog=on enables it
  - CKV_AWS_115 # a new account can reserve no instances; Concurrency reserves them
  - CKV_AWS_116 # a dead-letter queue is for asynchronous events: here, a client waits for each answer
  - CKV_AWS_120 # likes cannot be cached
  - CKV_AWS_158 # the log has no secrets, so encryption with AWS's own key is enough
  - CKV_AWS_173 # the Lambda's environment variables hold no secrets: it fetches its password at run time

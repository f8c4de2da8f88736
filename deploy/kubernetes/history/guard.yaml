# This optional policy refuses to scale the gateways to zero. The history does not need it: scaling deletes no volume.
# It is no part of an overlay, because only the cluster's administrator may create it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: likes-history}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: likes}}
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets, statefulsets/scale], resourceNames: [gateway]}
  validations:
    - expression: has(object.spec.replicas) && object.spec.replicas > 0
      message: scaling the gateways to zero would leave none to serve the counts; to stop them all, delete the StatefulSet, which keeps their volumes
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: likes-history}
spec: {policyName: likes-history, validationActions: [Deny]}

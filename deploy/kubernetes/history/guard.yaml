# Scaling down deletes a gateway's volume, so scaling to zero would delete the whole history. This policy refuses that.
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
      message: scaling the gateways to zero would delete their history; to stop them, delete the StatefulSet, which keeps their volumes
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: likes-history}
spec: {policyName: likes-history, validationActions: [Deny]}

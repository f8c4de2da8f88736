#!/usr/bin/env bash
# Runs deploy/kubernetes on a real cluster:  KUBECONFIG=FILE make test-kubernetes
# Everything happens in a new namespace, which is deleted at the end, as is an admission policy for that namespace. The
# cluster must provide ten volumes of 10 GiB over time, one core, and 6 GiB of memory. Its nodes must have the programs'
# images, or be able to pull them.
# kubernetes-kind.sh makes such a cluster, and runs this script there.
#   IMAGES, TAG  the images are IMAGES/processor:TAG, and so on (distributed-counter, latest)
#   ROWS         how many totals, and how many pairs, counter must handle (1000000)
#   PARTS        which parts run, in this order (faults history volumes data)
# Needs Linux.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/test/history.sh
. scripts/test/kubernetes-history.sh

[ -n "${KUBECONFIG:-}" ] || die "set KUBECONFIG to the cluster to test on, or run scripts/test/kubernetes-kind.sh, which makes one"
for tool in kubectl curl script; do command -v $tool >/dev/null || die "make test-kubernetes needs $tool, which is missing"; done
rows=${ROWS:-1000000} manual=$PWD/docs/reference/kubernetes.md proxy="" sender=""
# The test has its own copy of the configuration, since somebody may switch contexts meanwhile.
configuration=$(kubectl config view --minify --flatten)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
export KUBECONFIG=$dir/kubeconfig
say "$configuration" >"$KUBECONFIG"
namespace=$(kubectl create --output 'jsonpath={.metadata.name}' --filename - <<'EOF'
apiVersion: v1
kind: Namespace
metadata: {generateName: likes-test-, labels: {pod-security.kubernetes.io/enforce: restricted}}
EOF
)

k() { command kubectl --namespace "$namespace" "$@"; }
counter() { k exec deployment/counter -- counter "$@"; }
counter_reads() { k exec --stdin deployment/counter -- counter "$@" -; }
step() { say "== $* (at $SECONDS s)"; }

cleanup() {
  local status=$? pid
  set +e
  for pid in $sender $proxy; do kill "$pid" 2>/dev/null; done
  if [ $status != 0 ]; then
    k get pods,persistentvolumeclaims
    k events --types Warning | tail -n 20
    k logs --selector app.kubernetes.io/name --prefix --tail 10
  fi
  kubectl delete --ignore-not-found validatingadmissionpolicy,validatingadmissionpolicybinding "$namespace-history"
  kubectl delete namespace "$namespace" --timeout 5m
  rm -rf "$dir"
}
trap cleanup EXIT

# await COMMAND… repeats a command until it succeeds, for at most ten minutes.
await() {
  local end=$((SECONDS + 600))
  until "$@" >awaited 2>&1; do
    ((SECONDS < end)) || die "gave up waiting for: $*: $(cat awaited)"
    sleep 3
  done
}

# prints PATTERN COMMAND… succeeds if the command's output matches.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  [[ $output =~ $1 ]] || { say "${*:2}: got $output, want $1" && false; }
}

# http KIND/NAME:PORT PATH [FLAG…] sends a request through the API server, which for a Service chooses a ready pod.
http() {
  curl --silent --show-error --fail-with-body --max-time 30 --noproxy '*' --unix-socket proxy.sock "${@:3}" \
    "http://localhost/api/v1/namespaces/$namespace/$1/proxy$2"
}

# write_overlay COMPONENTS [SETTING] makes the present folder an overlay of the base with these components.
write_overlay() {
  local name
  {
    printf '%s\n' "namespace: $namespace" "resources: [deploy/kubernetes/base]" \
      "configMapGenerator: [{name: settings, behavior: merge, literals: [${2:+\"$2\"}]}]" components:
    for name in $1 test; do say "- deploy/kubernetes/$name"; done
    say images:
    for name in processor functions gateway counter; do
      say "- {name: distributed-counter/$name, newName: \"${IMAGES:-distributed-counter}/$name\", newTag: \"${TAG:-latest}\"}"
    done
    # A job that started on its schedule would disturb the test.
    say 'patches: [{target: {kind: CronJob}, patch: "- {op: add, path: /spec/suspend, value: true}"}]'
  } >kustomization.yaml
}

apply() {
  write_overlay "$@"
  k apply --kustomize . >/dev/null
}

none_terminates() { [ -z "$(k get pods --output 'jsonpath={.items[*].metadata.deletionTimestamp}')" ]; }

rolled_out() {
  k rollout status statefulset,deployment --timeout 10m >/dev/null
  await none_terminates
  # Right after a pod is deleted, the status of its StatefulSet may still count it as ready.
  await k wait --for condition=Ready pods --selector 'app.kubernetes.io/name in (processor, api, gateway)'
}

scale() {
  k scale statefulset/processor --replicas "$1"
  rolled_out
}

# job CRONJOB NAME OUTCOME runs a job, which must end as Complete or as Failed.
job() {
  local outcome=(k get "job/$2" --output 'jsonpath={.status.conditions[*].type}')
  k create job --from "cronjob/$1" "$2"
  await prints 'Complete|Failed' "${outcome[@]}"
  k logs "job/$2" --tail 3
  prints "$3" "${outcome[@]}"
}

# like likes cat, and adds a line to the file "acknowledged". As a client should, it retries with the same key.
like() {
  http services/api:3000 /videos/cat/likes --request POST --retry 30 --retry-delay 2 --output answer \
    --header "Idempotency-Key: like-$(($(wc -l <acknowledged)))" || die "a like was refused: $(cat answer)"
  echo >>acknowledged
}

counted() { prints "\"total\":$(($(wc -l <acknowledged)))[,}]" http services/gateway:8000 /videos/cat/likes; }

# with_likes COMMAND… sends likes during a command. Each must be acknowledged, and counted once.
with_likes() {
  touch sending
  (
    while [ -e sending ]; do like && sleep 0.3; done
    like
  ) &
  sender=$!
  "$@"
  rm sending
  wait $sender
  sender=""
  await counted
  say "all $(wc -l <acknowledged) likes are counted"
}

lose_a_pod_and_a_volume() {
  k delete pod processor-0 --now
  rolled_out
  k delete persistentvolumeclaim/data-processor-1 pod/processor-1
  rolled_out
}

new_api_health() {
  http "pods/$(k get pods --selector app.kubernetes.io/name=api --sort-by .metadata.creationTimestamp \
    --output 'jsonpath={.items[-1].metadata.name}'):9100" /readyz
}

mistype_the_brokers() {
  local program
  apply "$components" KAFKA_BROKERS=likes-kafka-bootstrap:9029
  await prints KAFKA_BROKERS new_api_health
  for program in deployment/api deployment/gateway statefulset/processor; do
    if k rollout status $program --timeout 10s >/dev/null 2>&1; then die "$program was rolled out without Kafka"; fi
  done
}

correct_the_brokers() {
  apply "$1"
  # If the StatefulSet replaces the pod at the same moment, kubectl would wait for the end of the new one.
  k delete pod processor-1 --ignore-not-found --wait=false
  await none_terminates
  rolled_out
}

# table FORMAT prints a line for each row, made of its number and a small number.
table() { awk -v rows="$rows" -v format="$1\n" 'BEGIN { for (i = 0; i < rows; i++) printf format, i, i % 1000 + 1 }'; }

# exported checks that the fleet has the imported rows.
exported() {
  counter export --wait | grep ^video- | cut -d , -f 1,2 | cmp - <(grep ^video- totals.csv)
  counter export --pairs --wait | cut -d , -f 1,2 | cmp - pairs.csv
}

# redirect_kubectl writes the kubectl that the manual's commands get. It turns their namespace and their overlay into
# those of the test. It is a program, and no function, so that the manual can kill it.
redirect_kubectl() {
  mkdir bin
  sed -E "s/likes(-history|\})/$namespace\1/" deploy/kubernetes/history/guard.yaml >guard.yaml
  cat >bin/kubectl <<EOF
#!/usr/bin/env bash
case \$* in
  "--namespace likes "*) shift 2 ;;
  "apply --kustomize deploy/kubernetes/production") set -- apply --kustomize . ;;
  "delete --ignore-not-found --filename deploy/kubernetes/history/guard.yaml") set -- "\${@:1:3}" guard.yaml ;;
  *) echo "the manual's command does not begin with its namespace: \$*" >&2 && exit 1 ;;
esac
exec "$(command -v kubectl)" --namespace "$namespace" "\$@"
EOF
  chmod +x bin/kubectl
}

# follow HEADING [NUMBER] runs the manual's scripts under a heading, or one of them.
follow() {
  local PATH=$dir/bin:$PATH
  run_scripts "$manual" "$@"
}

test_faults() {
  step "lose a pod, and a volume"
  with_likes lose_a_pod_and_a_volume

  step "scale up and down"
  with_likes scale 3
  with_likes scale 2

  step "roll out a wrong broker address"
  with_likes mistype_the_brokers

  step "correct it, but forget the component access"
  with_likes correct_the_brokers "backup viewers"
  prints 'error: 40[13]' http services/api:3000 /videos/cat/likes --request DELETE
  job audit audit Complete
}

# set_size FILE SIZE changes the size of a StatefulSet's volumes in the test's copy of the manifests.
set_size() { sed -i -E "s/storage: [0-9]+Gi/storage: $2/" "deploy/kubernetes/$1"; }

# claims PROGRAM FIELD prints a field of each of the program's claims.
claims() { k get persistentvolumeclaims --selector "app.kubernetes.io/name=$1" --output "jsonpath={.items[*].$2}"; }

can_expand() {
  local class
  class=$(k get persistentvolumeclaim/data-processor-0 --output 'jsonpath={.spec.storageClassName}')
  [ -n "$class" ] && [ "$(k get "storageclass/$class" --output 'jsonpath={.allowVolumeExpansion}')" = true ]
}

# enlarge PROGRAM FILE
enlarge() {
  local program=$1 size=10Gi before
  before=$(claims "$program" metadata.uid)
  if can_expand; then
    follow "Enlarge volumes" 1
    prints "^($size ?)+\$" claims "$program" spec.resources.requests.storage
  else
    say "not tried: enlarging the claims, because their StorageClass does not allow it"
  fi
  set_size "$2" $size
  follow "Enlarge volumes" 2
  rolled_out
  prints "^$size\$" k get "statefulset/$program" --output 'jsonpath={.spec.volumeClaimTemplates[0].spec.resources.requests.storage}'
  prints "^$before\$" claims "$program" metadata.uid
}

test_volumes() {
  step "enlarge the volumes"
  with_likes enlarge processor base/processor.yaml
  if [[ $components == *history* ]]; then with_likes enlarge gateway history/gateway.yaml; fi
}

test_data() {
  step "run counter on $rows totals and $rows pairs"
  { say video,total && say typo,1 && table video-%030d,%d; } >totals.csv
  { say viewer,video && table viewer-%029d,liked-%d; } >pairs.csv
  counter_reads import --yes <totals.csv
  counter_reads import --pairs --yes <pairs.csv
  prints '"unchanged"' counter_reads import --set --yes --output json <totals.csv
  counter audit --viewers
  counter repair --yes
  counter republish --yes
  counter erase --yes typo
  counter inspect cat
  counter transactions
  await counter status

  step "back up, and then fail to back up while a like waits"
  job backup good Complete
  scale 0
  http services/api:3000 /videos/dog/likes --request POST --retry 30 --retry-delay 2
  job backup bad Failed
  counter resize --partitions 4 --yes
  counter resize --viewers 4 --yes

  step "lose the fleet and Kafka, and restore the good backup"
  k delete --kustomize . --cascade=foreground >/dev/null
  prints '^Bound$' k get persistentvolumeclaim data-processor-0 --output 'jsonpath={.status.phase}{.metadata.deletionTimestamp}'
  follow "Delete the processors' volumes"
  apply "$components"
  rolled_out
  unset FILE
  with_likes follow Backups
  exported
  [ -z "${copy:-}" ] || bring_back_the_history
}

step "start a fleet in namespace $namespace of $(kubectl config current-context)"
mkdir "$dir/deploy"
cp -R deploy/kubernetes "$dir/deploy"
cd "$dir"
set_size base/processor.yaml 5Gi # leaves room for the part "volumes"
set_size history/gateway.yaml 5Gi
touch acknowledged
began=$(date -u +%FT%H:%M:00Z)
redirect_kubectl
kubectl proxy --unix-socket proxy.sock >proxy.log 2>&1 &
proxy=$!
random() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }
k create secret generic access --from-literal "COUNTER_API_KEYS=test:$(random)"
k create secret generic viewers --from-literal "COUNTER_VIEWERS_SECRET=$(random)"
k apply --filename deploy/kubernetes/backup/volume.yaml
await k get serviceaccount default # no pod is admitted before it exists
components="backup eraser access viewers"
apply "$components"
rolled_out

for part in ${PARTS:-faults history volumes data}; do "test_$part"; done
step passed

# shellcheck shell=bash
# The part "history" of kubernetes.sh. It runs the commands under "Keep the history" in docs/reference/kubernetes.md,
# and compares every gateway with a recount after each chore.
# Needs Linux.

ask() { http "pods/$1:8000" "$2"; }
gateways() { k get pods --selector app.kubernetes.io/name=gateway --output 'jsonpath={.items[*].metadata.name}'; }

# all_agree NUMBER waits until there are so many gateways, and each answers as the recount does.
all_agree() {
  local pods pod
  rolled_out
  read -ra pods <<<"$(gateways)"
  [ ${#pods[@]} = "$1" ] || die "the gateways are ${pods[*]}, want $1"
  for pod in "${pods[@]}"; do await agrees "$pod"; done
  say "${pods[*]}: as recounted, with $(recount | tail -n 2 | head -n 1) likes"
}

let_a_week_pass() {
  local pod
  for pod in $(gateways); do await has_all_final "$pod"; done
  k exec kafka -- bash -c "${delete_final_counts:?}" >/dev/null
}

move_to_the_volumes() {
  follow "Move a running site to the volumes" 1
  components+=" history"
  write_overlay "$components"
  follow "Move a running site to the volumes" 2
  await prints '^0$' sum_of gateway-0 /likes/sum # so only the copy can bring the likes back
  with_likes follow "Restore a copy of the history"
  follow "Move a running site to the volumes" 3
}

# backfill YEAR leaves what the commands print in backfill.log.
backfill() {
  old_likes "$1" | tee backfilled >likes.csv
  follow "Backfill all gateways" >backfill.log 2>&1 || die "the backfill failed: $(cat backfill.log)"
}

set_gateways() {
  sed -E "s/count: [0-9]+/count: $1/" deploy/kubernetes/history/kustomization.yaml >changed
  mv changed deploy/kubernetes/history/kustomization.yaml
}

scale_gateways() {
  k scale statefulset/gateway --replicas "$1"
  rolled_out
}

remove_the_component() {
  write_overlay "${components% history}"
  follow "Remove the component" 1
  await prints '^No resources' k get pods --selector app.kubernetes.io/component=history
}

put_the_component_back() {
  write_overlay "$components"
  follow "Move a running site to the volumes" 2
  follow "Move a running site to the volumes" 3
}

restart_in_every_way() {
  k delete pod gateway-0 --now
  rolled_out
  apply "$components" LOG_LEVEL=info
  rolled_out
}

# type_in_the_shell LINE gives the manual's command a terminal. It repeats the line, since kubectl takes a while to attach.
type_in_the_shell() {
  scripts_of "${manual:?}" "List or delete files in a gateway's folder" >shell.sh
  PATH=$PWD/bin:$PATH timeout 300 script --quiet --return --command 'bash shell.sh' /dev/null \
    < <(while sleep 3 && echo "$1"; do :; done)
}

test_history() {
  local aside added
  : >backfilled

  step "move a site whose likes Kafka no longer has to the volumes"
  with_likes sleep 5
  let_a_week_pass
  move_to_the_volumes
  all_agree 2

  step "backfill a file with the wrong years, and undo that"
  old_totals | counter_reads import --yes
  follow "Fetch a copy of the history"
  backfill 2021
  all_agree 2
  with_likes follow "Restore a copy of the history"
  : >backfilled
  all_agree 2

  step "backfill the right file while a gateway is away, and again after its return"
  scale_gateways 1
  backfill 2022
  aside=$(grep -o -m 1 '/data/set-aside/[^ ]*\.gz' backfill.log)
  added=gateway-1
  with_likes follow "Add a gateway"
  all_agree 2
  backfill 2022
  all_agree 2

  step "delete a gateway's pod, and change a setting"
  let_a_week_pass
  with_likes restart_in_every_way
  all_agree 2

  step "scale from two gateways to one, and back"
  with_likes scale_gateways 1
  all_agree 1
  with_likes scale_gateways 2
  all_agree 2 # only its volume can have given gateway-1 the past

  step "add a gateway, and remove it"
  set_gateways 3
  added=gateway-2
  with_likes follow "Add a gateway"
  all_agree 3
  set_gateways 2
  apply "$components" LOG_LEVEL=info
  all_agree 2
  prints '^Bound$' k get persistentvolumeclaim data-gateway-2 --output 'jsonpath={.status.phase}{.metadata.deletionTimestamp}'

  step "stop all gateways, with the guard and without it"
  k apply --filename guard.yaml
  await prints 'likes-test-.*-history' k scale statefulset/gateway --replicas 0 --dry-run=server
  prints 'likes-test-.*-history' k patch statefulset/gateway --patch '{"spec": {"replicas": 0}}'
  k delete statefulset/gateway --cascade=foreground
  follow "Keep the history"
  all_agree 2
  follow "The guard against scaling to zero"
  await k scale statefulset/gateway --replicas 0
  await prints '^$' gateways
  scale_gateways 2
  all_agree 2

  step "remove the component, and put it back"
  with_likes remove_the_component
  with_likes put_the_component_back
  all_agree 2

  step "restore a history that was set aside, and delete its file"
  follow "Fetch a copy of the history"
  follow "Restore a quarantined history"
  await prints '^0$' past_of gateway-0
  await agrees gateway-1
  type_in_the_shell "rm /proc/1/root$aside; exit"
  prints 'no such file' k exec gateway-0 --container counter -- counter restore-history "$aside"
}

has_the_past() { diff <(recount_past) <(past_of "$1") | head -n 20; }

# bring_back_the_history restores the last copy into a fleet with a new Kafka, whose gateways have set theirs aside.
bring_back_the_history() {
  local pod
  step "bring back the history"
  await prints '^0$' past_of gateway-1
  follow "Restore a copy of the history"
  for pod in $(gateways); do await has_the_past "$pod"; done
}

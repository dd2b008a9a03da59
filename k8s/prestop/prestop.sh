#!/bin/sh
# A preStop hook for Redis and Valkey in cluster mode: a primary hands its role to a replica before it stops.
# It needs redis-cli or valkey-cli, timeout and sleep. The settings are in docs/prestop-hook.md.
# The exit status is 1 if the server may still own slots. The kubelet then reports the event FailedPreStopHook.
set -uf

# A running hook subscribes to this channel on its own server. The subscription tells the hooks of other pods that this
# server is stopping, and it leaves no state behind.
STOPPING=redis-maintenance:stopping
# Servers give up a coordinated failover after 5 s (CLUSTER_MF_TIMEOUT).
FAILOVER_MS=5500
# The hook stops waiting for a replica's full sync this long before its deadline, to have time for the failover. Waiting
# only half of the default timeout was too short for a restarted replica (measured).
RESERVE_MS=2000
TURN_MS=150
MOST_TURNS=10
CALL_SECONDS=2
CR=$(printf '\r')
NL='
'

# Messages and settings

say() {
  printf 'prestop: %s\n' "$1"
  # The kubelet discards the output of a hook, so the line also goes to the output of process 1, which is the
  # container's log. If that process belongs to another user, the write fails, and the hook has the server log the line.
  { printf 'prestop: %s\n' "$1" >>"${PRESTOP_LOG:-/proc/1/fd/1}"; } 2>/dev/null && return
  [ -z "${reached:-}" ] || run_cli 1 "$own" EVAL_RO 'redis.log(redis.LOG_WARNING, ARGV[1])' 0 "prestop: $1" >/dev/null 2>&1
}

fail() {
  say "$1"
  exit 1
}

require_number() { # NAME VALUE
  case $2 in '' | *[!0-9]* | 0?*) fail "$1 must be a whole number. Correct it in the container's variables." ;; esac
}

read_password() {
  password=${PRESTOP_PASSWORD:-}
  file=${PRESTOP_PASSWORD_FILE:-}
  if [ -z "$password$file" ]; then
    password=${VALKEYCLI_AUTH:-${REDISCLI_AUTH:-${VALKEY_PASSWORD:-${REDIS_PASSWORD:-}}}}
    file=${VALKEY_PASSWORD_FILE:-${REDIS_PASSWORD_FILE:-}}
  fi
  if [ -n "$file" ]; then
    [ -f "$file" ] && [ -r "$file" ] || fail "The password file $file cannot be read. Check its mount and its mode."
    IFS= read -r password <"$file"
  fi
  unset REDISCLI_AUTH VALKEYCLI_AUTH
  [ -z "$password" ] || export REDISCLI_AUTH="$password" VALKEYCLI_AUTH="$password"
}

# The variables that begin with REDIS_ or VALKEY_ are those of Bitnami's charts. REDIS_PORT is not read: a Service named redis sets it to a URL.
read_settings() {
  port=${VALKEY_PORT_NUMBER:-${REDIS_PORT_NUMBER:-6379}}
  tls=${PRESTOP_TLS:-${VALKEY_TLS_ENABLED:-${REDIS_TLS_ENABLED:-no}}}
  case $tls in
    yes | true) tls=yes port=${VALKEY_TLS_PORT_NUMBER:-${REDIS_TLS_PORT_NUMBER:-$port}} ;;
    no | false) tls= ;;
    *) fail "PRESTOP_TLS must be yes or no. Correct it in the container's variables." ;;
  esac
  ca=${PRESTOP_TLS_CA_FILE:-${VALKEY_TLS_CA_FILE:-${REDIS_TLS_CA_FILE:-}}}
  cert=${PRESTOP_TLS_CERT_FILE:-${VALKEY_TLS_CERT_FILE:-${REDIS_TLS_CERT_FILE:-}}}
  key=${PRESTOP_TLS_KEY_FILE:-${VALKEY_TLS_KEY_FILE:-${REDIS_TLS_KEY_FILE:-}}}
  port=${PRESTOP_PORT:-$port}
  total=${PRESTOP_TIMEOUT_SECONDS:-15}
  stay=${PRESTOP_STAY_SECONDS:-2}
  require_number PRESTOP_PORT "$port"
  require_number PRESTOP_TIMEOUT_SECONDS "$total"
  require_number PRESTOP_STAY_SECONDS "$stay"
  [ "$total" -gt "$stay" ] || fail "PRESTOP_TIMEOUT_SECONDS must be greater than PRESTOP_STAY_SECONDS. Raise it."
  own=${PRESTOP_HOST:-127.0.0.1}:$port
  cli=$(command -v "${PRESTOP_CLI:-valkey-cli}" || command -v "${PRESTOP_CLI:-redis-cli}") ||
    fail "The container has no ${PRESTOP_CLI:-valkey-cli or redis-cli}. Set PRESTOP_CLI to the path of the program."
  for program in timeout sleep; do
    command -v $program >/dev/null || fail "The container has no program $program. Use an image with coreutils or busybox."
  done
  read_password
}

# Time, in milliseconds

read_clock() {
  read -r uptime _ </proc/uptime
  now=$((${uptime%.*} * 1000 + 1${uptime#*.}0 - 1000))
}

before() { # TIME
  read_clock
  [ "$now" -lt "$1" ]
}

# Commands

# Replaces the calling process with the client, so that a signal to that process reaches the client. An address has the
# form in which servers print it: HOST:PORT, without brackets for IPv6.
exec_cli() { # SECONDS ADDRESS COMMAND...
  seconds=$1 target=$2
  shift 2
  [ -z "$tls" ] || set -- --tls ${ca:+--cacert "$ca"} ${cert:+--cert "$cert"} ${key:+--key "$key"} "$@"
  exec timeout "$seconds" "$cli" -h "${target%:*}" -p "${target##*:}" --raw ${PRESTOP_USER:+--user "$PRESTOP_USER"} "$@" </dev/null
}

run_cli() { (exec_cli "$@"); }

# Sends a command and sets $reply. Returns 0 for any answer, even an error; 1 if the connection fails; and 2 for a
# timeout.
ask() { # ADDRESS COMMAND...
  reply="no time is left"
  before "$deadline" || return 2
  limit=$(((deadline - now + 999) / 1000))
  [ "$limit" -le $CALL_SECONDS ] || limit=$CALL_SECONDS
  { reply=$(exec_cli "$limit" "$@" 2>&1); } 2>/dev/null
  case $? in
    0) return 0 ;;
    124 | 143) reply="no answer within $limit s" && return 2 ;;
    *) return 1 ;;
  esac
}

reply_has() { case $reply in *"$1"*) return 0 ;; *) return 1 ;; esac; }

first_line() { printf %s "${reply%%["$CR$NL"]*}"; }

# Observations

# Reads CLUSTER NODES from this pod's server. Sets first_slot, which is empty if the server owns no slots. Sets voters
# to ADDRESS=FIRST_SLOT for each other primary with slots, and members to PRIMARY_ID=ADDRESS for each replica.
observe() {
  until ask "$own" CLUSTER NODES; do
    [ $? = 2 ] && before "$deadline" || return 1
  done
  reply_has myself || return 1
  reached=yes first_slot='' open_slot='' voters='' members=''
  while read -r id address flags primary _ _ _ _ slots; do
    slot=${slots%%[!0-9]*}
    case $flags in
      myself,*)
        own_id=$id own_flags=$flags first_slot=$slot
        case $slots in *\[*) open_slot=yes ;; esac
        ;;
      master*) [ -z "$slot" ] || voters="$voters ${address%%@*}=$slot" ;;
      slave | slave,nofailover) members="$members $primary=${address%%@*}" ;;
    esac
  done <<END
$reply
END
}

# Sets $online to the addresses of the replicas that this server lists with state=online.
list_online() {
  ask "$own" INFO replication || return 1
  online=
  for line in $reply; do
    case $line in slave[0-9]*:ip=*,state=online,*)
      host=${line#*:ip=} line=${line#*,port=}
      online="$online ${host%%,*}:${line%%,*}"
      ;;
    esac
  done
}

slots_move() {
  [ -z "$open_slot" ] || return 0
  # Redis 8.4 counts its running atomic slot migrations in CLUSTER INFO.
  ask "$own" CLUSTER INFO && case $reply in *cluster_slot_migration_active_tasks:[1-9]*) return 0 ;; esac
  # Valkey 9 lists its atomic slot migrations, including those that have ended.
  ask "$own" CLUSTER GETSLOTMIGRATIONS || return 1
  field=
  while read -r value; do
    case $field:$value in
      state:success | state:failed | state:cancelled) ;;
      state:*) return 0 ;;
    esac
    field=$value
  done <<END
$reply
END
  return 1
}

# Detects a failover that somebody else has requested. Only Valkey shows it, as a pause of its clients. On Redis, the
# hook's own CLUSTER FAILOVER starts that failover anew.
failover_runs() { ask "$own" INFO clients && reply_has paused_reason:failover_in_progress; }

# Succeeds if this server has replicas, and all of them are still in their full sync. A restarted replica waits 5 s for
# that sync (repl-diskless-sync-delay). The primary lists a replica as online while the replica still loads the data, so
# each online replica is asked too.
all_replicas_copy() {
  list_online && reply_has ,state= || return 1
  for replica in $online; do
    ask "$replica" INFO replication && reply_has master_link_status:down || return 1
  done
}

pass_over() { # ADDRESS CAUSE
  say "The replica $1 cannot take over: $2."
  excluded="$excluded $1"
}

# Sets $best to this replica, if it can take over and is better than the best replica so far. Returns 1 if no replica of
# this server answers at the address.
consider() { # ADDRESS
  case "$excluded " in *" $1 "*) return 0 ;; esac
  ask "$1" CLUSTER NODES && reply_has myself || { pass_over "$1" "$(first_line)"; return 1; }
  case $reply in
    *" myself,slave $own_id "*) ;;
    *" myself,slave,nofailover $own_id "*)
      # cluster-replica-no-failover excludes a replica only if the primary does not have that setting too.
      case $own_flags in *nofailover*) ;; *) pass_over "$1" "cluster-replica-no-failover is yes"; return 0 ;; esac
      ;;
    *) pass_over "$1" "the server at this address does not follow this primary"; return 1 ;;
  esac
  row=${reply%% myself,*} && row=${row##*"$NL"} && candidate=${row%% *}
  case "$excluded " in *" $candidate "*) return 0 ;; esac
  # A replica whose link is down accepts CLUSTER FAILOVER, but writes then pause for 5 s and the failover fails.
  ask "$1" INFO replication && reply_has master_link_status:up || { pass_over "$1" "it is not in sync"; return 0; }
  offset=${reply#*slave_repl_offset:} && offset=${offset%%[!0-9]*}
  if ask "$1" PUBSUB NUMSUB $STOPPING; then
    case $reply in *"$STOPPING$NL"[1-9]*) pass_over "$1" "it is stopping too"; return 0 ;; esac
  fi
  # Prefer a replica that is not in maintenance, because a pod in maintenance may stop at any moment. The operator turns
  # cluster-allow-replica-migration off on such a pod.
  if ask "$1" CONFIG GET cluster-allow-replica-migration && reply_has "migration${NL}no"; then rank=0; else rank=1; fi
  if [ "$rank" -gt "$best_rank" ] || { [ "$rank" = "$best_rank" ] && [ "${offset:-0}" -gt "$best_offset" ]; }; then
    best=$1 best_id=$candidate best_announces=${row#* } best_rank=$rank best_offset=${offset:-0}
  fi
}

# Tries each replica at the address of its replication link first, because its announced address may be reachable only
# from outside. Behind a proxy only the announced address works, so that address is tried next.
choose_replica() {
  best='' best_rank=-1 best_offset=0
  list_online || return 1
  for replica in $online; do consider "$replica" || missed=yes; done
  if [ -n "$missed" ]; then
    for member in $members; do
      [ "${member%%=*}" != "$own_id" ] || consider "${member#*=}"
    done
  fi
  [ -n "$best" ]
}

# Succeeds if enough other primaries know that the chosen replica follows this server. Redis learns a changed role only
# by gossip. A primary that has not learnt the role refuses its vote, and the election is not repeated in time. A
# primary that does not answer counts as informed, so that the hook does not wait for it.
voters_know_best() {
  ask "$own" CLUSTER REPLICAS "$own_id" && reply_has "$best_id" || return 1
  # shellcheck disable=SC2086 # one word per voter
  set -- $voters
  needed=$((($# + 1) / 2))
  for voter; do
    [ "$needed" -gt 0 ] && before "$patience" || break
    if ! ask "${voter%=*}" CLUSTER REPLICAS "$own_id" || reply_has "$best_id"; then needed=$((needed - 1)); fi
  done
  [ "$needed" -le 0 ]
}

# Steps

await_copy() {
  all_replicas_copy || return 0
  say "No replica has its copy yet. The hook waits for one."
  while before $((deadline - RESERVE_MS)) && list_online && reply_has ,state=; do
    for replica in $online; do
      if ask "$replica" INFO replication && reply_has master_link_status:up; then return 0; fi
    done
    sleep 0.1
  done
}

# Sends a MEET to the chosen replica if it announces an outdated address. A restarted pod tells clients its old IP until
# it gets a MEET (clusterProcessPacket). The MEET goes only to an address at which the replica has just answered, and
# which this server lists for the replica too. Any other address could belong to another cluster.
correct_address() {
  [ "${best_announces%%@*}" != "$best" ] || return 0
  case "$members " in *" $own_id=$best "*) ;; *) return 0 ;; esac
  bus=${best_announces#*@}
  ask "$own" CLUSTER MEET "${best%:*}" "${best##*:}" "${bus%%,*}" && [ "${reply##*"$NL"}" = OK ] ||
    say "The replica $best may tell clients its old address: $(first_line)."
}

# Waits for this shard's turn to fail over. Primaries vote once per epoch, so Redis can lose one of two simultaneous
# failovers. Each shard therefore gets its own turn of TURN_MS in a cycle on the wall clock. The hook waits at least one
# turn, so that a replica that was told to stop at the same moment has closed its port.
await_turn() {
  turns=1 turn=0
  for voter in $voters; do
    turns=$((turns + 1))
    [ "${voter#*=}" -gt "$first_slot" ] || turn=$((turn + 1))
  done
  [ $turns -le $MOST_TURNS ] || turns=$MOST_TURNS
  ask "$own" INFO server && reply_has server_time_usec: || return 0
  clock=${reply#*server_time_usec:} && clock=${clock%%[!0-9]*}
  cycle=$((turns * TURN_MS))
  delay=$((TURN_MS + (turn * TURN_MS + cycle - (clock / 1000 + TURN_MS) % cycle) % cycle))
  millis=$((1000 + delay % 1000))
  before $((deadline - delay - 1000)) || return 0
  sleep "$((delay / 1000)).${millis#1}"
}

# Has the chosen replica take over. Returns 0 once this pod's server owns no slots.
hand_over() {
  correct_address
  await_turn
  excluded="$excluded $best_id"
  ask "$best" CLUSTER FAILOVER && [ "${reply##*"$NL"}" = OK ] || { pass_over "$best" "$(first_line)"; return 1; }
  say "The replica $best was asked to take over."
  read_clock
  given_up=$((now + FAILOVER_MS)) absent=0
  while observe; do
    [ -n "$first_slot" ] || return 0
    before "$given_up" || { pass_over "$best" "the failover timed out"; return 1; }
    # The replica counts as gone only after ten checks in a row. A replica that wins the election closes its replication
    # link shortly before this server learns the result.
    if list_online && [ -z "$online" ] || { ask "$best" PING; [ $? = 1 ]; }; then absent=$((absent + 1)); else absent=0; fi
    [ $absent -lt 10 ] || { pass_over "$best" "it has gone"; return 1; }
    sleep 0.05
  done
  return 1
}

# Returns once this pod's server owns no slots. Exits with an error if no replica takes over.
give_up_slots() {
  read_clock
  patience=$(((now + deadline) / 2)) waits=
  while observe; do
    [ -n "$first_slot" ] || return 0
    if before "$patience" && list_online && [ -n "$online" ] && { slots_move || failover_runs; }; then
      # A failover in the last instant of an atomic migration can lose the slot (valkey-io/valkey#2724). Redis also
      # forgets in a failover which slots are MIGRATING or IMPORTING.
      [ -n "$waits" ] || say "Slots are moving, or a failover is under way. The hook waits for that to end."
      waits=yes
      sleep 0.1
    elif ! choose_replica; then
      observe && [ -z "$first_slot" ] && return 0
      before "$deadline" || break
      fail "No replica can take over. This server stops as a primary, and its slots are not served until a failover or its return."
    elif before "$patience" && ! voters_know_best; then
      sleep 0.1
    else
      hand_over && return 0
    fi
  done
  fail "The handover was not confirmed: $(first_line). This server may stop as a primary."
}

read_settings
read_clock
deadline=$((now + (total - stay) * 1000))
excluded='' missed=''

observe || fail "The server at $own cannot be asked for its role: $(first_line). Check the port, the password and the TLS settings of the hook."
if [ -z "$first_slot" ]; then
  say "This server owns no slots, so there is nothing to do."
  exit 0
fi

exec_cli "$total" "$own" SUBSCRIBE $STOPPING >/dev/null 2>&1 &
subscriber=$!
trap 'kill "$subscriber" 2>/dev/null' EXIT

await_copy
give_up_slots
say "This server has handed over its slots. It stays for $stay s, so that clients follow the redirects."
sleep "$stay"

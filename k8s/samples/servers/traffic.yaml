# A client on each worker that writes to all shards of valkey-cluster.yaml, and prints its totals every second:
#   acknowledged  writes that a primary has confirmed
#   failed        writes without a confirmation, even after a second attempt through another node
#   lost          acknowledged writes that the cluster no longer has
# Each write increments a counter, so a result that is not above the previous one reveals lost writes.
# The client is a DaemonSet, because kubectl drain --ignore-daemonsets leaves those pods running.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: traffic }
spec:
  selector: { matchLabels: { app: traffic } }
  template:
    metadata: { labels: { app: traffic } }
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: { runAsUser: 999, runAsGroup: 999, runAsNonRoot: true }
      containers:
        - name: client
          image: valkey/valkey:9.1
          imagePullPolicy: IfNotPresent
          env: [{ name: WORKER, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          readinessProbe: { exec: { command: [test, -e, /tmp/printed] }, periodSeconds: 2, timeoutSeconds: 5 }
          resources: { requests: { cpu: 50m, memory: 16Mi }, limits: { memory: 64Mi } }
          command: [sh, -c]
          args:
            - |
              cli() { timeout 5 valkey-cli -t 1 "$@" 2>&1; }

              any_node() {
                for i in 0 1 2 3 4 5; do
                  cli -h cache-$i.cache cluster info | grep -q cluster_state:ok && break
                done
                echo cache-$i.cache
              }

              # The client follows redirections itself, so that it remembers the primary as a client library does.
              increment() {
                for redirection in 1 2 3 4 5; do
                  reply=$(cli -h "$node" incr "$key")
                  case $reply in
                    MOVED*) node=${reply##* } node=${node%:*} ;;
                    ASK*) reply=$(cli -c -h "$node" incr "$key"); break ;;
                    *) break ;;
                  esac
                done
                case $reply in "" | *[!0-9]*) return 1 ;; esac
              }

              # A new cluster needs some seconds until each node replicates and knows the roles of the others.
              for i in 0 1 2 3 4 5; do
                until cli -h cache-$i.cache info replication | grep -qE 'master_link_status:up|state=online' &&
                  [ "$(cli -h cache-$i.cache cluster nodes | grep -c slave)" -ge 3 ]; do
                  echo "waiting until cache-$i replicates"
                  sleep 1
                done
              done

              acknowledged=0 failed=0 lost=0 printed=""
              node=$(any_node)
              # The hash tags b, c and a are in the first, second and last third of the slots. Each has its primary and its last value.
              set -- b "$node" 0 c "$node" 0 a "$node" 0
              while true; do
                tag=$1 node=$2 value=$3 key="traffic:{$1}:$WORKER"
                if increment || { node=$(any_node); increment; }; then
                  acknowledged=$(( acknowledged + 1 ))
                  [ "$reply" -gt "$value" ] || lost=$(( lost + value + 1 - reply ))
                  value=$reply
                else
                  failed=$(( failed + 1 ))
                fi
                shift 3
                set -- "$@" "$tag" "$node" "$value"
                [ "$tag" = a ] || continue
                now=$(date +%T)
                if [ "$now" != "$printed" ]; then
                  echo "$now  client on $WORKER  acknowledged $acknowledged  failed $failed  lost $lost"
                  printed=$now
                  : >/tmp/printed
                fi
                sleep 0.3
              done

# shellcheck shell=bash
# Shows the commands of make dist-check, and waits for their results.

typed() { # COMMAND...
  say "$(date +%T) \$ $*"
  "$@"
}

await() { # SENTENCE COMMAND... : repeats the command for up to three minutes, and shows its last output if it never succeeds
  local what=$1 end=$((SECONDS + 180)) told
  shift
  until told=$("$@" 2>&1); do
    [ $SECONDS -lt $end ] || die "not true: $what"$'\n'"$told"
    sleep 2
  done
  say "$(date +%T) true: $what"
}

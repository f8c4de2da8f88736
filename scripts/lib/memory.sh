# shellcheck shell=bash
# Finds out whether this machine has the memory to compile. Source this file; do not run it.

# A first build on two cores takes about 730 MiB.
memory_needed=850
memory_advice="Do one of these, and run make again:
  - Add swap:  sudo sh -c 'umask 077 && fallocate -l 2G /build.swap && mkswap /build.swap && swapon /build.swap'
  - In a container, raise its memory limit to 2 GB.
  - Build a release on another machine, and use its archive here: see CONTRIBUTING.md."

# available_memory prints the MiB of memory and swap that new processes can take, within the limits of this process's
# cgroups, of version 1 or 2. On other systems than Linux, it prints nothing.
available_memory() {
  [ -r /proc/meminfo ] || return 0
  awk '
    function min(a, b) { return a < b ? a : b }
    # number returns the number that follows a key in a file, or without a key the first one.
    function number(file, key, otherwise,   line, word) {
      while ((getline line <file) > 0) {
        split(line, word)
        if (key == "" && word[1] ~ /^[0-9]+$/) otherwise = word[1]
        else if (word[1] == key) otherwise = word[2]
      }
      close(file)
      return otherwise + 0
    }
    # room leaves the page cache out of the usage, because the kernel frees it on demand.
    function room(group,   limit, used, stat) {
      stat = group "/memory.stat"
      limit = number(group "/memory.max", "", none) + min(swap, number(group "/memory.swap.max", "", none))
      limit = min(limit, number(group "/memory.limit_in_bytes", "", none) + swap)
      limit = min(limit, number(group "/memory.memsw.limit_in_bytes", "", none))
      used = number(stat, "total_rss", number(stat, "anon")) + number(stat, "total_shmem", number(stat, "shmem"))
      return limit > used ? limit - used : 0
    }
    BEGIN {
      none = 2 ^ 50
      swap = number("/proc/meminfo", "SwapFree:") * 1024
      free = number("/proc/meminfo", "MemAvailable:", none / 1024) * 1024 + swap
      while ((getline line <"/proc/self/cgroup") > 0) {
        if (!sub(/^0::/, "", line) && !sub(/^[0-9]+:memory:/, "/memory", line)) continue
        do free = min(free, room("/sys/fs/cgroup" line)); while (sub(/\/[^\/]*$/, "", line))
      }
      printf "%d\n", free / 2 ^ 20
    }'
}

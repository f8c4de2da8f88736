# The functions and commands that the Makefile's targets share.

# TYPED has the names of the variables on the command line.
export TYPED := $(strip $(foreach name,$(.VARIABLES),$(if $(filter command,$(origin $(name))),$(name))))

# $(call text,NAME) is the variable NAME as one word for the shell, as the user typed it. $(call arg,NAME) is the
# same, but expands references such as $(HOME). Both remove the space between a default and its comment.
REFERENCES := $$( $${
quote = '$(subst ','\'',$1)'
text  = $(call quote,$(if $(filter file,$(origin $1)),$(strip $($1)),$(value $1)))
arg   = $(if $(strip $(foreach r,$(REFERENCES),$(findstring $r,$(value $1)))),$(call quote,$($1)),$(call text,$1))
unexport VIDEO # make would expand it for the environment of each command

# Warn of a setting that loses a $, as the password a$b would, and of one that none of the targets uses.
bare_dollar = $(findstring $$,$(subst $(firstword $(REFERENCES)),,$(subst $(lastword $(REFERENCES)),,$(subst $$$$,,$(value $1)))))
ifeq ($(MAKELEVEL),0)
$(foreach name,$(filter COUNTER_% OTEL_%,$(TYPED)),$(if $(call bare_dollar,$(name)),$(warning make expands the $$ in $(name): write $$$$ to keep it)))
$(if $(and $(TYPED),$(MAKECMDGOALS)),$(shell scripts/run/unread.sh $(call quote,$(MAKECMDGOALS)) $(call quote,$(TYPED))))
endif

# Programs are compiled for the RocksDB of this machine, or without RocksDB: scripts/build/deps.sh decides,
# and scripts/build/go.sh runs go accordingly. This applies to processor and standalone.
# The API, the gateway and counter are always built without cgo. TAGS has further flags for go build. Without
# pebblegozstd, Pebble would bring a second zstd library beside RocksDB's. The tag netgo is left out, because a
# processor could then not reach a broker whose name only the C library resolves.
override STORE := $(strip $(STORE))
export STORE
GO          := scripts/build/go.sh go
TAGS        := -tags pebblegozstd
# With "=", git runs only for the targets that use these. "git describe --dirty" touches .git, and Go would then repeat
# the tests that list the repository's root.
VERSION     = $(shell git describe --tags --always --dirty 2>/dev/null || echo devel)
COMMIT      = $(shell git rev-parse --short HEAD 2>/dev/null || echo unknown)
LDFLAGS     = -ldflags "-w -X distributed-counter/internal/process.version=$(VERSION) -X distributed-counter/internal/process.commit=$(COMMIT) $(1)"
BUILD       = scripts/build/progress.sh "building the processor" $(GO) build -v -buildvcs=false $(TAGS) $(call LDFLAGS,$$(scripts/build/static-rocksdb.sh)) -o dist/
BUILD_PLAIN = scripts/build/deps.sh plain && scripts/build/progress.sh "building: a few minutes the first time" scripts/build/go.sh --no-cgo go build -v -buildvcs=false $(TAGS) $(LDFLAGS) -o dist/

# The workspace that deps.sh offers is for plain go commands. It lacks our other modules, and a release needs the binding
# of go.mod.
ifneq ($(shell grep -s '^// make deps' go.work),)
export GOWORK := off
endif

# If the installed Go is an old patch release, deps.sh fetches a newer one, and links to it here.
export PATH := $(CURDIR)/dist/.go:$(PATH)

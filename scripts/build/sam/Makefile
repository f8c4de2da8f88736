# "sam build" runs this target. It keeps the choices of the last "make build-lambda", which may be meant for AWS.
root  := ../../..
built := $(wildcard $(root)/dist/videos.yaml)
ifdef built
export ARCH     ?= $(shell sed -n '/^  Architecture:/,/Default:/s/.*Default: //p' $(built))
export VERSIONS ?= $(shell grep -q AutoPublishAlias $(built) && echo on)
endif

.PHONY: build-VideosFunction
build-VideosFunction:
	@$(MAKE) --no-print-directory -C $(root) build-lambda
	@cp $(root)/dist/videos/bootstrap "$(ARTIFACTS_DIR)"

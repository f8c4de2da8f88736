# "sam build" runs build-VideosFunction. It copies the folder of its Makefile first, so this is not the checkout's.
# The link template.yaml beside it serves copies of samconfig.toml that name that path.
root := $(shell dirname "$(strip $(MAKEFILE_LIST))")/../../..

# Keep the choices of the last "make build-lambda", which may be meant for AWS.
built := "$(root)/dist/videos.yaml"
export ARCH     ?= $(or $(shell sed -n '/^  Architecture:/,/Default:/s/.*Default: //p' $(built) 2>/dev/null),own)
export VERSIONS ?= $(shell sed -n '/^  VideosFunction:/,/^  [A-Za-z]/p' $(built) 2>/dev/null | grep -q AutoPublishAlias && echo on)

.PHONY: build-VideosFunction
build-VideosFunction: rebuild
	@cp -R "$(root)/dist/lambda/." "$$ARTIFACTS_DIR"
	@rm "$$ARTIFACTS_DIR/videos"

.PHONY: rebuild
rebuild:
	@[ -e "$(root)/go.mod" ] || { echo "Go needs no container to build for Lambda: run sam build --no-use-container" >&2; exit 1; }
	@$(MAKE) --no-print-directory -C "$(root)" build-lambda

# As dist/videos/Makefile, this serves "sam build -t dist/videos.yaml" and a plain "sam sync". It also runs in jobs and
# containers which have only the finished build.
here := $(shell dirname "$(strip $(MAKEFILE_LIST))")

.PHONY: build-VideosFunction
build-VideosFunction:
	@if grep -qs '# from sam build' "$(here).yaml"; then \
		echo "dist/videos.yaml lacks the sources of your own functions: run sam build -t template.yaml, or sam sync -t template.yaml" >&2; exit 1; \
	fi
	@if "$(here)/../../scripts/build/may-rebuild.sh" 2>/dev/null; then \
		$(MAKE) -s -C "$(here)/../../scripts/build/sam" rebuild; \
	else \
		echo "warning: dist/videos is taken as it is, and may lack your latest changes: make build-lambda builds it"; \
	fi
	@cp -RL "$(here)/." "$$ARTIFACTS_DIR"

# The image has one program, `chatterbox`. The command of a container selects a service.
#
#   make images                                    (or, from the repository's root:)
#   DOCKER_BUILDKIT=1 docker build -f docker/Dockerfile -t chatterbox:local \
#       --build-arg REVISION="$(git rev-parse HEAD)" .
#
# Needs BuildKit for the cache mounts. The syntax is that of Docker 20.10, so no frontend image has
# to be pulled. The base images are arguments, so that a site behind a mirror can use its own.
ARG NODE_IMAGE=node:24-bookworm-slim
ARG RUST_IMAGE=rust:1.95-slim-bookworm
# Distroless: glibc, libgcc and the CA bundle, but no shell and no package manager, so there is
# little to patch and nothing for an intruder to run. Probes use `chatterbox health`, and SQLite is
# linked statically. Its Debian release must be that of the Rust image or a later one, because the
# program links to its glibc.
ARG RUNTIME_IMAGE=gcr.io/distroless/cc-debian13:nonroot
# An image that has the program as /chatterbox. With one, nothing is compiled.
ARG PROGRAM_IMAGE=compiled

# --- The page -------------------------------------------------------------------------------
FROM ${NODE_IMAGE} AS page
WORKDIR /src/web
# Packages change rarely and the page often, hence two layers.
COPY web/package.json web/package-lock.json web/.npmrc ./
RUN --mount=type=cache,id=chatterbox-npm,target=/var/cache/npm \
    npm ci --cache /var/cache/npm --no-audit --no-fund
COPY web ./
# The build renders the user guide into the page.
COPY docs/use ../docs/use
RUN npm run build

# --- The program ----------------------------------------------------------------------------
FROM ${RUST_IMAGE} AS compiled
WORKDIR /src
# `release` builds sooner, without link-time optimisation. `quick` is the trial build of `make up`.
ARG CARGO_PROFILE=dist
# With the profile `release`, 0 builds in a fifth of the time.
ARG OPT_LEVEL=3
# A released program carries no symbols (a panic still names its file and line), so line
# tables would only cost build time.
ENV CARGO_PROFILE_RELEASE_DEBUG=false \
    CARGO_PROFILE_RELEASE_STRIP=symbols \
    CARGO_PROFILE_DEV_STRIP=symbols \
    CARGO_PROFILE_RELEASE_OPT_LEVEL=${OPT_LEVEL}
# rust-toolchain.toml is not copied: the tag of the base image pins the version, and rustup would
# download rustfmt and clippy needlessly. The test crates are copied only because Cargo reads the
# manifest of every workspace member.
COPY Cargo.toml Cargo.lock ./
COPY .cargo .cargo
COPY docker/compile.sh docker/
COPY proto proto
COPY tests tests
COPY services services
COPY --from=page /src/web/dist web/dist
# The commit for `--version`. The build context has no .git.
ARG REVISION=unknown
# Caches downloads and build output. Cargo compares modification times: without `touch`, a file of
# another branch that is older than the cache would count as built. The sources get the time at which
# their checksum last changed, so a new REVISION alone recompiles only the binary crate.
RUN --mount=type=cache,id=chatterbox-registry,target=/usr/local/cargo/registry \
    --mount=type=cache,id=chatterbox-target,target=/src/target,sharing=locked \
    sum=$(find proto services web -type f -exec sha256sum {} + | sort | sha256sum) \
    && { grep -qsxF "$sum" target/sources || echo "$sum" >target/sources; } \
    && find proto services web -exec touch -r target/sources {} + \
    && CHATTERBOX_COMMIT="$REVISION" docker/compile.sh "$CARGO_PROFILE" \
    && cp "target/$CARGO_PROFILE/chatterbox" /

# --- Links and directories, which the runtime image has no tools to make --------------------
FROM ${PROGRAM_IMAGE} AS program
FROM ${RUST_IMAGE} AS layout
COPY --from=program /chatterbox /out/bin/
RUN mkdir -p /out/data /out/tls/own /out/tls/ca \
             /out/tls/replica /out/tls/gateway /out/tls/membership /out/tls/operator \
    && for part in replica gateway membership chatterctl; do \
           ln -s chatterbox "/out/bin/$part"; done

# --- The runtime image ----------------------------------------------------------------------
FROM ${RUNTIME_IMAGE}
ARG VERSION=1.1.0
ARG REVISION=unknown
ARG CREATED=1970-01-01T00:00:00Z
ARG CARGO_PROFILE=dist
LABEL chatterbox.build="${CARGO_PROFILE}" \
      org.opencontainers.image.title="Chatterbox Messenger" \
      org.opencontainers.image.description="Team chat over a log replicated by Multi-Paxos." \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.created="${CREATED}"
COPY --from=layout /out/bin/ /usr/local/bin/
# The only writable directory; the rest of the file system may be read-only. It is created here
# because a new named volume takes the owner of the directory that it is mounted on. There is no
# VOLUME, which would create an anonymous volume for every gateway.
COPY --from=layout --chown=65532:65532 /out/data /data
# The mount points of the certificates. The local authority writes those of all roles.
COPY --from=layout --chown=65532:65532 /out/tls /tls
# A number, because Kubernetes cannot check `runAsNonRoot` on a name.
USER 65532:65532
WORKDIR /data
# Replaced by `chatterbox replica`, `gateway` or `membership`. By default the image prints its help.
CMD ["/usr/local/bin/chatterbox", "--help"]

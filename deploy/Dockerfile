# From the repository's root: docker build -f deploy/Dockerfile -t shardconsole .
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
# With .git, from which --version gets the commit.
COPY . .
RUN dotnet publish ControlPlane -c Release -o /opt/shardconsole

FROM mcr.microsoft.com/dotnet/aspnet:11.0
COPY --from=build /opt/shardconsole /opt/shardconsole
# The resize commands for Kubernetes operators, which call the API server with curl.
COPY deploy/scaling /opt/shardconsole/scaling
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN install -d -o 1654 -g 1654 /data
ENV PATH=/opt/shardconsole:$PATH
# The base image sets port 8080, which both programs would warn about.
ENV ASPNETCORE_HTTP_PORTS=
# The base image's user "app". Numeric, so that Kubernetes can verify runAsNonRoot.
USER 1654:1654
WORKDIR /data
VOLUME /data
# Console; a node's client, peer, gossip and admin ports.
EXPOSE 5080 7001 7101 7201 7201/udp 7301
ENTRYPOINT ["shardconsole"]
# Add a certificate, or accept clear text: see docs/operations/install.md.
CMD ["--bind=0.0.0.0", "--data=/data/control-plane"]

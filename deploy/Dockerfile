# docker build -t bluemarble:0.5.0 -f deploy/Dockerfile .
FROM node:26-slim AS package
WORKDIR /source
COPY . .
RUN npm ci && npm run pack

FROM node:26-slim
COPY --from=package /source/bluemarble-*.tgz /tmp/
RUN npm install --global /tmp/bluemarble-*.tgz && rm /tmp/bluemarble-*.tgz
RUN install -d -m 700 -o 1000 -g 1000 /data
USER 1000:1000
ENTRYPOINT ["bluemarble"]

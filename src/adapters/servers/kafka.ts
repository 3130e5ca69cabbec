// Kafka brokers of our own on loopback, in a folder of their own: three, so that one may die.
//
// `engines.ts` starts them. The broker comes as jars through Maven, once for a machine; it needs Java 17 or newer. Each
// node is broker and controller (KRaft).
// Source: documentation of Kafka 4.1, "KRaft", "Broker Configs" and "Security"; KIP-651 for keys in PEM.
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { missingDriver } from '../node/keys/engine-tls.ts';
import {
  type Engine,
  type ProofFiles,
  securedAddress,
  type ServerProof,
  type StartedEngine,
  writeProof,
} from './engine.ts';
import {
  findProgram,
  keptPorts,
  makeServerFolder,
  runOnce,
  type Server,
  startedEngine,
  startServer,
} from './server-process.ts';

const NAME = 'Kafka';
const VERSION = '4.1.1';
const BROKERS = 3;
const HOST = '127.0.0.1';
const CLUSTER = 'Ymx1ZW1hcmJsZS10cnkxMQ';
/** Small and soon there, rather than fast for long. */
const FLAGS = ['-Xmx320m', '-Xms64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xshare:auto'];
/** Who comes by TLS says who he is, and knows a password that an address has to write in another way. */
const [USER, PASSWORD] = ['studio', 's@cret/50%'];
const SCRAMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const PROJECT = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>bluemarble</groupId><artifactId>kafka-server</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${VERSION}</version></dependency>
  </dependencies>
</project>
`;

export const kafka: Engine = {
  purpose: 'events',
  name: 'kafka',
  install: 'apt-get install --no-install-recommends default-jre-headless maven',
  find: () => (findProgram('mvn') === undefined && knownClasspath() === undefined ? undefined : findProgram('java')),
  start,
};

interface Node {
  readonly id: number;
  readonly port: number;
  readonly folder: string;
  readonly voters: string;
  readonly controllerPort: number;
  readonly tls: { readonly port: number; readonly files: ProofFiles } | undefined;
}

async function start(folder: string, proof?: ServerProof): Promise<StartedEngine> {
  makeServerFolder(folder);
  const classpath = knownClasspath() ?? fetchClasspath(folder);
  const files = proof && writeProof(folder, proof);
  const ports = await keptPorts(folder, 3 * BROKERS);
  const [controllers, tlsPorts] = [ports.slice(BROKERS, 2 * BROKERS), ports.slice(2 * BROKERS)];
  const voters = controllers.map((port, place) => `${place + 1}@${HOST}:${port}`).join(',');
  const nodes = controllers.map((controllerPort, place): Node => {
    const id = place + 1;
    const tls = files && { port: tlsPorts[place] ?? 0, files };
    return { id, port: ports[place] ?? 0, controllerPort, voters, folder: join(folder, `broker-${id}`), tls };
  });
  prepare(nodes, classpath);
  const address = `kafka://${nodes.map(({ port }) => `${HOST}:${port}`).join(',')}`;
  const who = `${USER}:${encodeURIComponent(PASSWORD)}@`;
  const secured = files && {
    secured: `${securedAddress(`kafka+ssl://${who}`, tlsPorts, files)}&mechanism=${SCRAMS[1]}`,
  };
  return startedEngine(
    { address, ...secured },
    nodes.map((node) => () => run(node, classpath)),
  );
}

function run({ folder, port }: Node, classpath: string): Promise<Server> {
  return startServer({
    name: NAME,
    file: findProgram('java') ?? 'java',
    args: [...FLAGS, '-cp', classpath, 'kafka.Kafka', join(folder, 'server.properties')],
    folder,
    isReady: () => isBroker(port),
  });
}

/** It answers once it has joined the others and was let in as a broker. */
async function isBroker(port: number): Promise<boolean> {
  const { Admin } = await import('@platformatic/kafka').catch(
    missingDriver('@platformatic/kafka', '`world engines up kafka`'),
  );
  const admin = new Admin({
    clientId: 'bluemarble',
    bootstrapBrokers: [`${HOST}:${port}`],
    retries: 0,
    connectTimeout: 1_000,
    timeout: 2_000,
  });
  try {
    const { brokers } = await admin.metadata({});
    return [...brokers.values()].some((broker) => broker.port === port);
  } catch {
    return false;
  } finally {
    await admin.close().catch(() => {});
  }
}

/** One folder is formatted by Kafka's own tool, the others are made like it. */
function prepare(nodes: readonly Node[], classpath: string): void {
  const [first] = nodes;
  if (first === undefined) return;
  for (const node of nodes) {
    mkdirSync(node.folder, { recursive: true });
    writeFileSync(join(node.folder, 'server.properties'), propertiesOf(node));
  }
  const data = ({ folder }: Node, file: string): string => join(folder, 'data', file);
  if (existsSync(data(first, 'meta.properties'))) return;
  const scrams = SCRAMS.flatMap((mechanism) => ['--add-scram', `${mechanism}=[name=${USER},password=${PASSWORD}]`]);
  const words = [
    'kafka.tools.StorageTool',
    'format',
    '--cluster-id',
    CLUSTER,
    '--config',
    join(first.folder, 'server.properties'),
    ...scrams,
  ];
  runOnce({
    name: NAME,
    file: findProgram('java') ?? 'java',
    args: [...FLAGS, '-cp', classpath, ...words],
    folder: first.folder,
  });
  const properties = readFileSync(data(first, 'meta.properties'), 'utf8');
  for (const node of nodes.slice(1)) {
    mkdirSync(data(node, ''), { recursive: true });
    copyFileSync(data(first, 'bootstrap.checkpoint'), data(node, 'bootstrap.checkpoint'));
    writeFileSync(
      data(node, 'meta.properties'),
      properties.replace(/^directory\.id=.*\n/m, '').replace('node.id=1', `node.id=${node.id}`),
    );
  }
}

function propertiesOf({ id, port, controllerPort, voters, folder, tls }: Node): string {
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': id,
    'controller.quorum.voters': voters,
    'controller.listener.names': 'CONTROLLER',
    listeners: `PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
    'log.dirs': join(folder, 'data'),
    'auto.create.topics.enable': false,
    'default.replication.factor': BROKERS,
    'min.insync.replicas': BROKERS - 1,
    'offsets.topic.replication.factor': BROKERS,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.replication.factor': BROKERS,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'broker.session.timeout.ms': 5_000,
    'broker.heartbeat.interval.ms': 1_000,
    'num.network.threads': 1,
    'num.io.threads': 2,
    ...(tls && tlsProperties(`PLAINTEXT://${HOST}:${port}`, `CONTROLLER://${HOST}:${controllerPort}`, tls)),
  };
  return Object.entries(properties)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

/** Beside what others listen for without TLS. */
function tlsProperties(
  plain: string,
  controller: string,
  { port, files }: NonNullable<Node['tls']>,
): Readonly<Record<string, string>> {
  const login = 'org.apache.kafka.common.security';
  const listener = 'listener.name.sasl_ssl';
  return {
    listeners: `${plain},SASL_SSL://${HOST}:${port},${controller}`,
    'advertised.listeners': `${plain},SASL_SSL://localhost:${port}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': files.pair,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': files.ca,
    // Whoever comes without TLS may do all, and who comes by it what no rule forbids.
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'allow.everyone.if.no.acl.found': 'true',
    [`${listener}.ssl.client.auth`]: 'required',
    [`${listener}.sasl.enabled.mechanisms`]: ['PLAIN', ...SCRAMS].join(),
    [`${listener}.plain.sasl.jaas.config`]: `${login}.plain.PlainLoginModule required user_${USER}="${PASSWORD}";`,
    ...Object.fromEntries(
      SCRAMS.map((mechanism) => [
        `${listener}.${mechanism.toLowerCase()}.sasl.jaas.config`,
        `${login}.scram.ScramLoginModule required;`,
      ]),
    ),
  };
}

function cached(): string {
  return join(homedir(), '.cache', 'bluemarble', `kafka-${VERSION}.classpath`);
}

/** Where Maven has put the jars before; `undefined` where it has not, or they are gone. */
function knownClasspath(): string | undefined {
  if (!existsSync(cached())) return undefined;
  const classpath = readFileSync(cached(), 'utf8').trim();
  return classpath.split(delimiter).every((jar) => existsSync(jar)) ? classpath : undefined;
}

function fetchClasspath(folder: string): string {
  mkdirSync(join(cached(), '..'), { recursive: true });
  writeFileSync(join(folder, 'pom.xml'), PROJECT);
  const args = ['-q', '-B', 'dependency:build-classpath', '-DincludeScope=runtime', `-Dmdep.outputFile=${cached()}`];
  runOnce({ name: NAME, file: findProgram('mvn') ?? 'mvn', args, folder });
  return readFileSync(cached(), 'utf8').trim();
}

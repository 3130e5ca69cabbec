// Decides what the holder of a certificate may ask a supervisor, and whose reports a supervisor believes.
//
// `run.ts` passes every request from another machine through here, so a revocation also covers open connections.
// The topology gives the rights, so certificates of every release work. New kinds of requests are closed to gateways.
import { type CertificateHolder, OPERATOR } from '../../adapters/node/keys/certificates.ts';
import { isRevoked, revokedSentence } from '../../services/topology/revocations.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { storingHosts } from '../../services/topology/network.ts';
import type { MachineReport } from './machine-questions.ts';
import { WITHHELD } from '../../services/topology/salts.ts';

type Fields = Readonly<Record<string, unknown>>;

export interface GuardedSupervisor {
  readonly topology: Topology;
  answer(question: unknown): Promise<unknown>;
  /** Returns the whole `world.key`, as base64. */
  worldKey(): string;
}

/** A name that the world doesn't have yet gets a gateway's rights. */
export async function answerHolder(
  here: GuardedSupervisor,
  question: unknown,
  holder: CertificateHolder,
): Promise<unknown> {
  const { topology } = here;
  const { name } = holder;
  const asked = fieldsOf(question);
  const { kind } = asked;
  const isValid = name !== '' && !isRevoked(topology, holder);
  const storesData = isValid && topology.nodes.some((node) => node.name === name && node.isGateway !== true);
  if (storesData && kind === 'world-key') return { kind, key: here.worldKey() };
  // A machine that has left must still learn that its drain is over.
  if (kind === 'machine' && name !== OPERATOR) {
    const report = (await here.answer(question)) as MachineReport;
    // The report may be newer than the check above, and then has the salts that lock this holder out.
    const isStillValid = isValid && !isRevoked(report.topology, holder);
    return storesData && isStillValid ? report : limitedReport(report, isStillValid);
  }
  if (storesData || name === OPERATOR) return here.answer(question);
  if (kind === 'wish-progress' && fieldsOf(asked['wish'])['kind'] === 'drain-nodes') return here.answer(question);
  if (!isValid) return { kind: 'refused', sentence: revokedSentence(name), isUsage: true };
  if (kind === 'code' || kind === 'status') return here.answer(question);
  if (kind === 'wish' && asked['keepsKeys'] !== true && isComingOrGoing(fieldsOf(asked['wish']), name))
    return here.answer({ ...asked, by: name });
  const sentence = `The certificate of ${name} only lets a gateway join and leave. Use the folder keys/operator, or a machine that stores data.`;
  return { kind: 'refused', sentence, isUsage: true };
}

/** Leaves out the machines that run only gateways. Nobody takes a topology or code from them, or sends them commands. */
export function trustedReports(
  { nodes }: Topology,
  reports: ReadonlyMap<string, MachineReport> = new Map(),
): ReadonlyMap<string, MachineReport> {
  const hosts = storingHosts({ nodes });
  return new Map([...reports].filter(([host]) => hosts.has(host)));
}

/** Returns the one of a machine's nodes whose certificate has the most rights. */
export function speakerOf({ nodes }: Topology, here: readonly string[]): string | undefined {
  return nodes.find(({ name, isGateway }) => isGateway !== true && here.includes(name))?.name ?? here[0];
}

function isComingOrGoing({ kind, nodes, role, joins }: Fields, name: string): boolean {
  if (!Array.isArray(nodes) || nodes.length !== 1 || nodes[0] !== name) return false;
  return (
    kind === 'drain-nodes' || (kind === 'add-nodes' && role === 'gateway' && Array.isArray(joins) && joins.length === 0)
  );
}

/** The addresses of external services may hold passwords, and a gateway needs no archive. */
function limitedReport(report: MachineReport, isValid: boolean): MachineReport {
  const { engines, ...topology } = report.topology;
  const withheld = { ...topology, ...(topology.salts && { salts: WITHHELD }) };
  if (!isValid) return { ...report, topology: withheld, nodes: [], published: undefined, limit: 'revoked' };
  if (engines === undefined) return { ...report, limit: 'gateway' };
  const { archive: _, ...needed } = engines;
  return { ...report, topology: { ...topology, engines: needed }, limit: 'gateway' };
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' ? { ...value } : {};
}

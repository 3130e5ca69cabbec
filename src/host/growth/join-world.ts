// `bluemarble up --join`: a machine without a topology file asks a running world which nodes are its own.
//
// `up.ts` calls it before it plans the start, and then fetches the code as any returning machine does. The machine's
// nodes are those that the topology puts at one of its addresses, and for which its folder has a certificate.
// It writes nothing, and waits for as long as the operator needs to add a node.
import { Certificates, certifiedIn, certifiedWorld, OPERATOR } from '../../adapters/node/keys/certificates.ts';
import { whyNotListen } from '../../adapters/node/http/listen.ts';
import { type MachineAddress, MachineCaller } from '../../adapters/node/http/machine-server.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { AddNodes } from '../../services/changes/added-nodes.ts';
import { isDrained } from '../../services/changes/unfinished-changes.ts';
import { OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { isReportTooOld, TOO_OLD } from '../../wire/peers/oldest-release.ts';
import type { CommandPorts } from '../core/commands.ts';
import { refuseAcrossRestore } from '../joining/joining.ts';
import type { MachineReport } from '../machines/machine-questions.ts';
import { withNeighbours } from '../core/logged-topology.ts';
import { waitFor } from '../core/waits.ts';
import { findWorld } from '../core/world-folder.ts';
import type { ChangeAnswer } from './change-desk.ts';
import { revokedSentence } from '../../services/topology/revocations.ts';
import { speakerOf } from '../machines/certificate-rights.ts';
import { listed } from '../../base/listed.ts';

const AGAIN_MS = 1_000;
/** Each attempt begins with a TLS handshake, which takes seconds on a busy machine. */
const REPORT_MS_MAX = 5_000;
const CHANGE_MS_MAX = 15_000;

export interface JoinOptions {
  readonly folder: string;
  /** Machines of the world, each as `HOST` or `HOST:PORT`. */
  readonly join?: readonly string[] | undefined;
  /** The token that `bluemarble world invite` has printed for this machine. */
  readonly token?: string | undefined;
  /** A gateway that adds itself at the start, and drains itself at the end. */
  readonly gateway?: AddNodes | undefined;
}

export interface Joined {
  readonly topology: Topology;
  readonly here: readonly string[];
}

/** Returns `undefined` for a machine that has joined before. Throws `StartError` for what an operator must change. */
export async function joinWorld(options: JoinOptions, ports: CommandPorts): Promise<Joined | undefined> {
  const { folder, gateway } = options;
  const found = findWorld(folder);
  if (found !== undefined && found.here === undefined)
    throw new StartError(`${folder} has a whole world. To join another one, choose a new folder with --data.`);
  if (gateway === undefined && (found?.here?.length ?? 0) > 0) return undefined;
  // A service file keeps its token after a drain, and that token is used.
  if (found !== undefined && options.token !== undefined) return undefined;
  return keepAsking(() => askToJoin(options), ports);
}

/** Repeats `ask` for as long as it returns a sentence, and prints each new one. */
export async function keepAsking<Answer extends object>(
  ask: () => Promise<Answer | string>,
  { clock, terminal }: CommandPorts,
): Promise<Answer> {
  let noted = '';
  for (;;) {
    const answer = await ask();
    if (typeof answer !== 'string') return answer;
    if (answer !== noted) terminal.note(`${answer} This machine keeps asking.\n`);
    noted = answer;
    await waitFor(clock, AGAIN_MS).over;
  }
}

/** Returns a sentence that says what is missing, if a later attempt may succeed. */
async function askToJoin(options: JoinOptions): Promise<Joined | string> {
  const certified = options.gateway?.nodes ?? certifiedIn(options.folder).filter((name) => name !== OPERATOR);
  // Only the certificate of a node that the world has added gets the whole topology.
  let joined = await askAs(certified[0], certified, options);
  for (const name of certified.slice(1)) if (typeof joined === 'string') joined = await askAs(name, certified, options);
  return joined;
}

async function askAs(
  name: string | undefined,
  certified: readonly string[],
  { folder, join = [], gateway }: JoinOptions,
): Promise<Joined | string> {
  const world = name && certifiedWorld(folder, name);
  if (name === undefined || world === undefined) {
    throw new StartError(
      `${folder} has no certificate of a node. Make this machine's folder with \`bluemarble world certs --add\`, and copy it here.`,
    );
  }
  const caller = new MachineCaller(new Certificates({ folder, name, world }));
  try {
    const tried: string[] = [];
    let hindrance: string | undefined;
    for (const address of join) {
      const machine = { ...addressOf(address), world, names: [name], mayHaveOthers: true };
      const reply = await caller.ask(machine, { kind: 'machine' }, REPORT_MS_MAX);
      const report = reply.kind === 'answered' ? (reply.answer as MachineReport | null) : null;
      if (isReportTooOld(report)) throw new StartError(`${machine.host} ${TOO_OLD}. Nothing was changed.`);
      if (report?.kind === 'machine') {
        const found = findWorld(folder);
        if (found !== undefined) refuseAcrossRestore(found, report.topology, machine.host);
        if (report.limit === 'revoked' && gateway === undefined) return revokedSentence(name);
        const joined = await joinAt(caller, machine, { report, name, certified, gateway });
        if (typeof joined !== 'string') return joined;
        // This machine may be starting or cut off, while the next one works.
        hindrance ??= joined;
      } else tried.push(`${address} (${reply.why ?? 'no answer'})`);
    }
    return hindrance ?? `No supervisor answers at ${tried.join(', ')}.`;
  } finally {
    caller.close();
  }
}

interface Applicant extends Pick<JoinOptions, 'gateway'> {
  readonly report: MachineReport;
  /** Whose certificate asks. */
  readonly name: string;
  readonly certified: readonly string[];
}

async function joinAt(caller: MachineCaller, machine: MachineAddress, o: Applicant): Promise<Joined | string> {
  const { certified, gateway } = o;
  let { topology } = o.report;
  if (gateway !== undefined) {
    const reply = await caller.ask(machine, { kind: 'wish', wish: gateway }, CHANGE_MS_MAX);
    const answer = reply.kind === 'answered' ? (reply.answer as ChangeAnswer | null) : null;
    if (answer?.kind === 'refused' && answer.isUsage === true) throw new StartError(answer.sentence);
    if (answer?.kind !== 'wished') return answer !== null && 'sentence' in answer ? answer.sentence : 'No answer came.';
    const after = await caller.ask(machine, { kind: 'machine' }, REPORT_MS_MAX);
    if (after.kind === 'answered') topology = (after.answer as MachineReport | null)?.topology ?? topology;
    if ((topology.revision ?? 0) < answer.revision) return `${machine.host} doesn't have the new topology yet.`;
  }
  const own: string[] = [];
  for (const node of topology.nodes.filter((each) => certified.includes(each.name) && !isDrained(topology, each))) {
    if ((await whyNotListen(node.host, 0)) === undefined) own.push(node.name);
  }
  if (speakerOf(topology, own) === o.name)
    return { topology, here: [...new Set([...own, ...withNeighbours(topology, own)])] };
  return `The world has no node ${listed(certified)} at an address of this machine yet. Add it with \`bluemarble node add\`.`;
}

/** An IPv6 address with a port stands in brackets. */
export function addressOf(address: string): Pick<MachineAddress, 'host' | 'port'> {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(address) ?? [];
  const number = port === undefined ? OPERATOR_PORT : Number(port);
  if (number < 1 || number > 65_535) throw new StartError(`The port of ${address} must be from 1 to 65535.`);
  return { host: bracketed ?? plain ?? address, port: number };
}

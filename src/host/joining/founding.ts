// Keeps a machine with an empty folder from starting, until it has heard of its world or knows that there is none.
//
// `up.ts` uses it for `--only`. With its own `--world`, the machine could otherwise begin with rules that nobody has
// published. Meanwhile it answers at the supervisor's port that this folder is empty, as `up --together` does.
import type { CommandPorts } from '../core/commands.ts';
import { waitFor } from '../core/waits.ts';
import { requireHosts } from '../machines/booting.ts';
import { MultiMachineSupervisor } from '../machines/machines.ts';
import { FounderVote } from './founder-vote.ts';
import type { AskOthers } from './joining.ts';

const AGAIN_MS = 250;
const ANSWER_MS_MAX = 2_000;
/** Machines that start together have agreed by then, and needn't print anything. */
const QUIET_MS = 3_000;

interface Heard {
  readonly kind?: string;
  readonly isEmpty?: boolean;
  readonly founder?: string;
}

/** Works like `ask`, but returns `undefined` only if this machine is to found the world. It waits as long as that takes. */
export function askUntilKnown(ask: AskOthers, folder: string, { clock, terminal }: CommandPorts): AskOthers {
  return async (known) => {
    const { given: topology, here } = known;
    const first = await ask(known);
    const own = topology?.nodes.filter(({ name }) => here.includes(name)) ?? [];
    if (first !== undefined || topology === undefined || own.length === topology.nodes.length) return first;
    await requireHosts(own);
    const vote = new FounderVote(topology, own[0]?.host ?? '');
    const apart = new MultiMachineSupervisor({ folder, topology: () => topology, here: () => here });
    const sentence = 'This machine has no world yet.';
    const quietUntilMs = clock.monotonicMs() + QUIET_MS;
    try {
      await apart.openServer(async () => ({ kind: 'refused', sentence, isEmpty: true, founder: vote.choice }));
      for (let noted = ''; ; await waitFor(clock, AGAIN_MS).over) {
        const answers = [...(await apart.machines.askAll({ kind: 'machine' }, ANSWER_MS_MAX))] as [string, Heard?][];
        const world = answers.some(([, answer]) => answer?.kind === 'machine') ? await ask(known) : undefined;
        if (world !== undefined) return world;
        const empty = answers.filter(([, answer]) => answer?.isEmpty === true);
        const why = vote.count(new Map(empty.map(([host, answer]) => [host, answer?.founder])), clock.monotonicMs());
        if (why === undefined) return undefined;
        if (why === noted || clock.monotonicMs() < quietUntilMs) continue;
        terminal.note(`${why} This machine keeps asking.\n`);
        noted = why;
      }
    } finally {
      await apart.close();
    }
  };
}

// Serves the dashboard of `bluemarble dev`, and answers operators' commands.
//
// `development.ts` opens it. The page and its looks are those of `bluemarble up`.
import { openCopies, type OpenedPage, openPage, statusAuthorization } from '../host/page/open-page.ts';
import { hasStockFeature } from '../host/core/stock-in-world.ts';
import { repeat } from '../host/core/waits.ts';
import type { World } from '../host/core/world-folder.ts';
import { listRealms, READINGS, statusAnswer } from '../host/operator.ts';
import type { NodeFacts } from '../host/status/view.ts';
import { Watch } from '../host/status/watch.ts';
import type { Answer } from '../host/supervisor/questions.ts';
import type { Clock } from '../runtime/ports.ts';
import type { ChangeAnswer } from '../wire/topology/change-answer.ts';
import { answerDevChange, ONE_PROCESS } from './dev-changes.ts';
import type { DevWorld } from './dev-world.ts';

/** At the nodes, for the page. */
const PAGE_LOOK_MS = 1_000;

export interface DevPage extends Pick<OpenedPage, 'operatorAddress' | 'close'> {
  /** Answers an operator's command, or their request on the page. It never rejects. */
  answer(question: unknown): Promise<Answer | ChangeAnswer>;
}

/** Throws `StartError` where no port is to be had for it. */
export async function openDevPage(
  world: DevWorld,
  { kept, clock, console }: { kept(): World; readonly clock: Clock; readonly console: string },
): Promise<DevPage> {
  const copies = openCopies(kept);
  const answer = async (question: unknown): Promise<Answer | ChangeAnswer> => {
    const asked: Readonly<Record<string, unknown>> = { ...(question as object | null) };
    const { kind } = asked;
    const read = READINGS.get(String(kind));
    const hasStock = (feature: string): boolean => hasStockFeature(kept(), feature);
    if (read !== undefined) return read({ counted: () => watch.count(), copies, hasStock }, asked);
    if (kind === 'page') return { kind, address: page.operatorAddress };
    if (kind === 'wish' || kind === 'wish-progress') return answerDevChange(world, kind, asked['wish']);
    if (kind !== 'status' && kind !== 'realms') return { kind: 'refused', sentence: ONE_PROCESS };
    await watch.look();
    return kind === 'realms' ? listRealms(world.topology, watch.view) : statusAnswer(watch.view);
  };
  const page = await openPage({ world: kept, clock, answer, isOneProcess: true, console });
  const watch = new Watch({
    get topology() {
      return world.topology;
    },
    clock,
    authorization: statusAuthorization(kept),
    facts: () => world.topology.nodes.map(({ name }) => factsOf(name)),
    linkFaults: () => [],
    inHand: () => undefined,
    crowd: () => undefined,
  });
  const looks = repeat(clock, PAGE_LOOK_MS, async () => {
    for (const { kind, text } of await watch.look()) page.broadcaster.happened(kind, text);
    page.broadcaster.looked(watch);
  });
  return {
    answer,
    operatorAddress: page.operatorAddress,
    close() {
      void looks.stop();
      return page.close();
    },
  };
}

function factsOf(name: string): NodeFacts {
  return { name, condition: 'up', pid: process.pid, selfExits: 0, outsideEnds: 0, cause: undefined };
}

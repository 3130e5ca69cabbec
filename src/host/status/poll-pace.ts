// Lets a supervisor skip polls while nobody watches, and nothing is wrong or under way.
//
// `run.ts` asks it each second, and also polls for each regular line that it prints. No failover waits for a poll.
import type { GroupView, NodeView, RegionView, WorldView } from '../../wire/status/world-view.ts';

/** After any news, the supervisor polls so many times without a gap. */
export const ALERT_POLLS = 10;

export interface PolledView extends Pick<WorldView, 'troubles' | 'linkFaults' | 'inHand' | 'unfinished' | 'revision'> {
  readonly nodes: readonly Pick<NodeView, 'condition'>[];
  readonly groups: readonly Pick<GroupView, 'leader'>[];
  readonly regions: readonly Pick<RegionView, 'isSought'>[];
}

export class PollPace {
  #alertPolls = ALERT_POLLS;
  #revision: number | undefined;

  /** Something has happened to the world, or somebody has sent a command. */
  alert(): void {
    this.#alertPolls = ALERT_POLLS;
  }

  /** Returns whether the world needs this second's poll. `view` is the result of the latest one. */
  isDue(view: PolledView): boolean {
    if (!isCalm(view) || view.revision !== this.#revision) this.alert();
    this.#revision = view.revision;
    if (this.#alertPolls === 0) return false;
    this.#alertPolls -= 1;
    return true;
  }
}

function isCalm({ nodes, groups, regions, troubles, linkFaults, inHand, unfinished = [] }: PolledView): boolean {
  return (
    inHand === undefined &&
    troubles.length + linkFaults.length + unfinished.length === 0 &&
    nodes.every(({ condition }) => condition === 'up') &&
    groups.every(({ leader }) => leader !== undefined) &&
    regions.every(({ isSought }) => !isSought)
  );
}

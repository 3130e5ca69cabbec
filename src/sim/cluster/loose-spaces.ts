// Tunes the spaces of a region node for a run in which players walk.
//
// `region-host.ts` puts it into the node's probe. The spaces tick slowly, and the invariants hear of each tick. Their
// frames may be lost, doubled and reordered, as the `Peers` port allows.
import type { NodeId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { BatchedSender } from '../../services/calls/batched-sender.ts';
import type { SpacesOptions } from '../../services/space/spaces.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { type LooseLinks, SIM_TICK_MS } from '../plan/motion-plan.ts';
import type { World } from './setting.ts';

const LATE_US_MAX = 2_000_000;

interface Links {
  readonly life: VirtualProcess;
  readonly peers: Peers;
  readonly links: LooseLinks;
}

export function looseSpaces(world: World, options: SpacesOptions, links: Links): SpacesOptions {
  const { self, clock, regions } = options;
  const random = world.random.split(`motion ${self} at ${world.queue.nowUs}`);
  return {
    ...options,
    clock: watchedClock(clock, () => world.spaceInvariants.touched(self)),
    sender: new BatchedSender(clock, loosened(world, links, random)),
    regions: regions.map((plan) => ({ ...plan, tickMs: SIM_TICK_MS })),
  };
}

function watchedClock(clock: Clock, touched: () => void): Clock {
  const wakeAt: Clock['wakeAt'] = (atMs, wake) =>
    clock.wakeAt(atMs, () => {
      touched();
      wake();
    });
  return { ...clock, wakeAt };
}

function loosened({ network, queue }: World, { life, peers, links }: Links, random: Random): Peers {
  const later = (to: NodeId, frame: Uint8Array): void => {
    queue.after(random.integer(0, LATE_US_MAX), () =>
      life.take('order', () => {
        if (!peers.connected(to)) return;
        peers.send(to, frame);
        peers.flush();
      }),
    );
  };
  const send: Peers['send'] = (to, frame) => {
    if (network.isCalm) return peers.send(to, frame);
    if (random.chance(links.doubled, 1_000)) later(to, frame);
    if (random.chance(links.lost, 1_000)) return;
    if (random.chance(links.late, 1_000)) later(to, frame);
    else peers.send(to, frame);
  };
  return { ...peers, send };
}

// Draws what the test players of `fault sim` and `fault chaos` do with parties. `parties()` offers it as `nextAction`.
import type { DrawDeed } from '../world/test-players/deed.ts';
import type { PartySizes } from './party-options.ts';

export function partyDeeds({ queues }: PartySizes): DrawDeed {
  const names = [...queues.keys()];
  return (random, player, known) => {
    const other = random.pick(known.players) ?? player;
    const name = random.pick(names);
    const dice = random.integer(0, 99);
    if (dice < 20) return { call: 'parties.invite', args: { player: other } };
    if (dice < 45) return { call: `parties.${dice < 42 ? 'accept' : 'decline'}`, args: { from: other } };
    if (dice < 50) return { call: 'parties.kick', args: { player: other } };
    if (dice < 65) return { call: `parties.${dice < 60 ? 'leave' : 'cancel'}`, args: null };
    if (dice < 85 && name !== undefined) return { call: 'parties.queue', args: { name } };
    return { call: 'parties.mine', args: null };
  };
}

// The cases of a world that has many players: accounts, names, chat, and the work of staff.
import { done } from '../../src/base/errors.ts';
import { flat, world } from '../../src/index.ts';
import { avatars, chat, reports } from '../../src/presets/stock.ts';
import { PlayerSet } from '../../src/wire/player-sets.ts';
import { forEachPlayer, mustEqual } from '../proof.ts';
import { mayGrow, type Scene, scene } from './scene.ts';
import { called, crowdIn, openGame, operated, passing } from './simulated.ts';

const town = world({}, { stock: [avatars, chat, reports], newPlayers: { gold: 1_000 }, trade: 'gifts' });
const LOOK = { cloak: 1, mount: 'horse', title: null, height: 0, facing: 0, pose: 'stands' } as const;
const SANCTION = { reason: 'spam', note: '', by: 'ada', forMs: 86_400_000, report: null };

const online = scene('players online', 100, async (size, ending) => {
  const game = await openGame(town, ending);
  const ann = await game.player('ann');
  const crowd = await crowdIn(game, size, async (player, number) => {
    await player.names.claim({ name: `Hero ${number}` }).orThrow();
    await player.avatars.look(LOOK).orThrow();
    await player.reports.player({ player: ann.session.player, why: 'spam', text: null }).orThrow();
  });
  const { parts } = new PlayerSet(crowd.map(({ session }) => session.player));
  const addressed = await game.call('gifts.address', { list: 'all', parts }).orThrow();
  const { gift } = addressed as { readonly gift: number };
  await game.call('gifts.open', { gift, players: size, text: 'Thanks!', gold: 1, items: [], days: 1 }).orThrow();
  const one = (turn: number) => crowd[turn % size] ?? ann;
  const player = ann.session.player;
  const check = async () =>
    mustEqual('a name', (await ann.names.of({ player: one(0).session.player }).orThrow()).name, 'Hero 1');
  return { game, ann, one, player, gift, check };
}).cases({
  'accounts: register, and log out': called(
    async ({ game }, turn) => done((await game.player(`new-${turn}`)).session.close()),
    5,
  ),
  'accounts.find': operated(({ game }) => game.call('accounts.find', { text: 'ann', players: [] })),
  'proofs.of': operated(({ game, player }) => game.call('proofs.of', { player })),
  'names.claim and release': called(async ({ ann }) => {
    await ann.names.claim({ name: 'Ann' }).orThrow();
    return ann.names.release();
  }),
  'names.owner': called(({ ann }) => ann.names.owner({ name: 'Hero 7' })),
  'names.audit': mayGrow(operated(({ game }) => game.call('names.audit'))),
  'trade.give: gold': called(({ one, player }, turn) => one(turn).trade.give({ to: player, gold: 1, items: [] })),
  'holdings.give': operated(({ game, player }) => game.call('holdings.give', { player, gold: 1, items: [] })),
  'avatars.look': called(({ ann }, cloak) => ann.avatars.look({ ...LOOK, cloak })),
  'chat.say: to the region': mayGrow(
    called(({ one }, turn) => one(turn).chat.say({ channel: 'region', text: 'Hi' }), 5),
  ),
  'chat.history': called(({ ann }) => ann.chat.history({ channel: 'region' })),
  'reports.player': called(
    ({ one }, turn) => one(turn).reports.player({ player: one(turn + 1).session.player, why: 'spam', text: null }),
    5,
  ),
  'cases.mine': called(({ one }) => one(0).cases.mine()),
  'cases.list': operated(({ game }) => game.call('cases.list', {})),
  'cases.about': operated(({ game, player }) => game.call('cases.about', { player })),
  'gifts.mine': called(({ one }) => one(0).gifts.mine()),
  'gifts.take': called(({ one, gift }, turn) => one(turn).gifts.take({ gift }), 5),
  'undo.mine': called(({ ann }) => ann.undo.mine()),
  'erasures.ask and cancel': called(async ({ one }, turn) => {
    await one(turn).erasures.ask().orThrow();
    return one(turn).erasures.cancel();
  }, 5),
  'moderation.announce: to all who are online': mayGrow(
    operated(
      ({ game }, turn) => game.call('moderation.announce', { text: `Fair ${turn}`, untilMs: null, by: 'ada' }),
      5,
    ),
  ),
  'moderation.door': operated(({ game }) => game.call('moderation.door')),
  'sessions: an idle second': mayGrow(passing('1 s')),
});

const sanctions = scene('sanctions in force', 200, async (size, ending) => {
  const game = await openGame(town, ending);
  const ann = await game.player('ann');
  const { player } = (await game.player('bob')).session;
  await crowdIn(game, size, async ({ session }) => {
    session.close();
    await game.call('moderation.mute', { ...SANCTION, player: session.player }).orThrow();
  });
  const check = async () => mustEqual("Ann's sanctions", (await ann.moderation.mine().orThrow()).length, 0);
  return { game, ann, player, check };
}).cases({
  'moderation.mute and unmute': operated(async ({ game, player }) => {
    await game.call('moderation.mute', { ...SANCTION, player }).orThrow();
    return game.call('moderation.unmute', { player });
  }, 5),
  'moderation.list: the newest': operated(({ game }) => game.call('moderation.list', { player: null }), 5),
  'moderation.mine': called(({ ann }) => ann.moderation.mine()),
  'sanctions: a call of a free player': called(({ ann }) => ann.avatars.look(LOOK)),
  'sanctions: an idle second': passing('1 s'),
});

const waiting = scene('players who wait at the door', 100, async (size, ending) => {
  const game = await openGame(town, ending);
  const mia = await game.player('mia');
  const crowd = await crowdIn(game, size, async () => {});
  await game.door.addStaff(mia);
  await game.door.startMaintenance('New lands');
  const refused = (): number => crowd.filter(({ session }) => session.door.refusal === 'maintenance').length;
  const check = async (): Promise<void> => {
    mustEqual('the players who wait', refused(), size);
    await game.door.endMaintenance();
    mustEqual('the players who are back', crowd.filter(({ session }) => session.state === 'ready').length, size);
  };
  return { game, mia, check };
}).cases({
  'moderation.startMaintenance: a new text': mayGrow(
    operated(({ game }, turn) => game.call('moderation.startMaintenance', { text: `Step ${turn}`, by: 'ada' }), 5),
  ),
  'door: a call of staff during maintenance': called(({ mia }) => mia.avatars.look(LOOK)),
  'door: a second of maintenance': mayGrow(passing('1 s')),
});

const points = scene('spawn points', 50, async (size, ending) => {
  const game = await openGame(town, ending);
  const ann = await game.player('ann');
  const set = (number: number) =>
    game.call('spawns.set', { name: `gate-${number}`, place: flat(number * 50, 0), metres: 5 });
  await forEachPlayer(size, (number) => set(number).orThrow());
  return { ann, set, check: async () => mustEqual('the points', (await ann.spawns.all().orThrow()).length, size) };
}).cases({
  'spawns.all': mayGrow(called(({ ann }) => ann.spawns.all())),
  'spawns.set': operated(({ set }) => set(1)),
});

export const PLAYER_SCENES: readonly Scene[] = [online, sanctions, waiting, points];

// The merchants of fault tests in a simulated world: they deal while servers die, and have what they earned.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import { Merchants } from '../../src/chaos/merchants.ts';
import type { Playing } from '../../src/chaos/party.ts';
import type { CallOptions, Client } from '../../src/client/index.ts';
import { type Note, Player } from '../../src/crowd/player.ts';
import { world } from '../../src/index.ts';
import { type AnyCalls, type PlayerSession, simulate } from '../../src/sim/simulate/index.ts';
import { DEMO_OPTIONS } from '../support/demo-options.ts';

const REGIONS = ['na-east', 'na-west', 'eu', 'asia'] as const;
/** So many times in a row, each of them acts. */
const ACTIONS = 30;

type Entered = AnyCalls & { readonly session: PlayerSession };

function playerOf(entered: Entered, notes: readonly Note[]): Player {
  const ask = async (name: string, args: unknown, options?: CallOptions): Promise<Outcome<unknown>> => {
    const [feature = '', call = ''] = name.split('.');
    return (await entered[feature]?.[call]?.(args, options)) ?? assert.fail(name);
  };
  const client = { player: entered.session.player, ask, call: ask } as Partial<Client> as Client;
  return new Player({ client, random: new Random(1), notes });
}

test('merchants deal in a simulated world while servers die, and have what they earned', () =>
  simulate(world({}, DEMO_OPTIONS), { seed: 5, regions: true }, async (game) => {
    const done = new Set<string>();
    const note: Note =
      ({ call }) =>
      ({ kind }) =>
        void (kind === 'done' && done.add(call));
    const players: Player[] = [];
    for (const region of REGIONS)
      players.push(playerOf(await game.player<Entered>(`merchant-${region}`, region), [note]));
    let act: Parameters<Playing['begin']>[0] = () => assert.fail('nobody plays yet');
    const party: Playing = {
      players,
      numbers: players.map(({ number }) => number),
      letIn: () => Promise.all(players.map((player) => player.call('holdings.mine', null))),
      begin: (acting) => void (act = acting),
    };
    const deal = (): Promise<unknown> =>
      Promise.all(
        players.map(async (player) => {
          const random = new Random(`merchant ${player.number} ${done.size}`);
          for (let count = 0; count < ACTIONS; count++) await act(player, random);
        }),
      );

    const merchants = new Merchants({ party, regions: REGIONS, seed: 5, hasStock: () => true });
    assert.ok(await merchants.begin());
    await deal();
    game.kill('leader of economy');
    game.kill('primary of eu');
    await deal();
    await game.heal();
    await game.pass('2 min');
    const checks = await merchants.judge(new AbortController().signal);
    assert.deepEqual(
      checks.flatMap(({ sentences }) => sentences),
      [],
    );
    const dealt = ['auctions.bid', 'mail.take', 'freight.store', 'stash.send', 'land.claim'];
    assert.deepEqual(
      dealt.filter((call) => !done.has(call)),
      [],
    );
    game.check();
  }));

// The page "Players": finds a player by name, number, address or order.
import type { JSX, TargetedEvent } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { FoundPlayer } from '../../wire/staff/support-questions.ts';
import { type Address, addressOf, numberIn } from '../kit/address.ts';
import { Card, Heading, Table } from '../kit/parts.tsx';
import { lookUp, nameOfFound, namesOf, PlayerLink } from '../kit/players.tsx';
import { hasStockPurchases, send } from '../kit/server.ts';
import { valueIn } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count } from '../kit/words.ts';
import { type Order, OrderTable, UnclaimedOrders } from './orders.tsx';
import { PlayerPage } from './player.tsx';

/** An e-mail address is the longest thing that people look for. */
const SOUGHT_MAX = 254;

export function Players({ parts: [first, tab = ''] }: Address): JSX.Element {
  const player = numberIn(first);
  return player === undefined ? <Search /> : <PlayerPage key={player} player={player} tab={tab} />;
}

/** The text stays out of the address, because it may be somebody's e-mail address. */
function Search(): JSX.Element {
  const [sought, setSought] = useState({ text: '', turn: 0 });
  const submit = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    setSought({ text: String(new FormData(event.currentTarget).get('sought')).trim(), turn: sought.turn + 1 });
  };
  useEffect(() => document.getElementById('sought')?.focus(), []);
  const ways = `name, log-in name, number, e-mail address${hasStockPurchases() ? ', Steam ID or order' : ' or Steam ID'}`;
  return (
    <>
      <Heading title="Players">Find somebody by their whole {ways}.</Heading>
      <form class="search" role="search" onSubmit={submit}>
        <input
          id="sought"
          name="sought"
          type="search"
          aria-label="Find a player"
          autocomplete="off"
          required
          maxLength={SOUGHT_MAX}
        />
        <button type="submit" class="primary">
          Find
        </button>
      </form>
      <div class="stack" aria-live="polite">
        {sought.text !== '' && <Results key={sought.turn} text={sought.text} />}
      </div>
      {sought.text === '' && hasStockPurchases() && <UnclaimedOrders />}
    </>
  );
}

function Results({ text }: { readonly text: string }): JSX.Element {
  const reading = useAnswer(async () => {
    const [{ all: players }, orders] = await Promise.all([lookUp(text), ordersNamed(text)]);
    return { players, orders, nameOf: await namesOf(orders.flatMap(({ player }) => player ?? [])) };
  }, [text]);
  const { players = [], orders = [] } = reading.value ?? {};
  const only = players.length === 1 && orders.length === 0 ? players[0]?.player : undefined;
  useEffect(() => void (only !== undefined && location.assign(addressOf(['players', only]))), [only]);
  return (
    <Loaded from={reading}>
      {({ nameOf }) => (
        <>
          {players.length + orders.length === 0 && (
            <p class="empty">{`Nobody is called "${text}". Check the spelling, or ask the player for their number.`}</p>
          )}
          {players.length > 0 && only === undefined && <PlayerList players={players} />}
          {orders.length > 0 && (
            <Card title={count(orders.length, 'order')}>
              <OrderTable orders={orders} nameOf={nameOf} />
            </Card>
          )}
        </>
      )}
    </Loaded>
  );
}

async function ordersNamed(id: string): Promise<readonly Order[]> {
  if (!hasStockPurchases()) return [];
  const answer = await send<readonly Order[]>({ call: 'purchases.find', args: { id } });
  return answer.kind === 'rejected' && answer.reason === 'bad-arguments' ? [] : valueIn(answer);
}

function PlayerList({ players }: { readonly players: readonly FoundPlayer[] }): JSX.Element {
  return (
    <Card title={count(players.length, 'player')}>
      <Table
        label="Found players"
        rows={players}
        empty=""
        columns={[
          { title: 'Player', cell: (found) => <PlayerLink player={found.player} name={nameOfFound(found)} /> },
          { title: 'Number', cell: ({ player }) => `#${player}` },
          { title: 'Log-in name', cell: ({ logIn, isRemoved }) => (isRemoved ? 'removed guest' : <bdi>{logIn}</bdi>) },
        ]}
      />
    </Card>
  );
}

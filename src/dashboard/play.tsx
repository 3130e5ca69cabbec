// The player's own panel: come in, see who is near, give, talk, and ask whatever the world's features let one ask.
import type { JSX, TargetedEvent } from 'preact';
import { CLAIM_GOLD } from '../wire/calls/land-calls.ts';
import type { ParcelFacts } from '../wire/page/watch.ts';
import { Ask, type AskProps } from './ask.tsx';
import { parcelAt } from './land.ts';
import type { Player } from './player.ts';

const GIFT = 10;
const NEAR_MAX = 4;
/** Of what he has; the rest is in the form below. */
const THINGS_MAX = 8;
/** What a lot of the page's stands for bids. */
const LOT = { gold: 10, forMs: 120_000 } as const;

export interface PlayProps extends Pick<AskProps, 'calls'> {
  readonly player: Player;
  /** Where somebody who enters now appears. In a world with maps, the world decides that. */
  readonly town: string | undefined;
  /** Who was pressed in the magnifier; 0 for nobody. */
  readonly chosen: number;
  readonly land: readonly ParcelFacts[];
  /** Tells whether the world has a stock feature. The panel shows only what players can do in this world. */
  hasStock(feature: string): boolean;
  nameOf(player: number): string;
  onEnter(name: string, password: string): void;
}

export function Play(props: PlayProps): JSX.Element {
  return props.player.isIn ? <Inside {...props} /> : <Door {...props} />;
}

function Door({ player, town, onEnter }: PlayProps): JSX.Element {
  const enter = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    onEnter(String(data.get('name') ?? ''), String(data.get('password') ?? ''));
  };
  const isBusy = player.state === 'connecting' || player.state === 'ready';
  return (
    <form class="door" onSubmit={enter}>
      <h2>Walk into the world</h2>
      <p class="soft">
        You appear {town === undefined ? 'on the start map, or where you left' : `in ${town}`}. A second window is a
        second player.
      </p>
      <label>
        Name{' '}
        <input
          name="name"
          required
          minlength={3}
          maxlength={32}
          pattern="[a-z0-9_.\-]+"
          title="a-z 0-9 _ . -"
          autocomplete="username"
        />
      </label>
      <label>
        Password{' '}
        <input name="password" type="password" required minlength={8} maxlength={128} autocomplete="current-password" />
      </label>
      <button type="submit" disabled={isBusy}>
        {isBusy ? 'Coming' : 'Enter'}
      </button>
      <p class="bad" role="status">
        {player.notice}
      </p>
    </form>
  );
}

function Inside(props: PlayProps): JSX.Element {
  const { player, calls, hasStock } = props;
  return (
    <>
      <You {...props} />
      <Near {...props} />
      <Things player={player} />
      {hasStock('chat') && <Talk {...props} />}
      <Ask
        calls={calls}
        near={player.near.map((each) => each.player)}
        onAsk={(call, args) => void player.ask(call, args)}
        place={player.place}
      />
    </>
  );
}

function Talk({ player, nameOf }: PlayProps): JSX.Element {
  const say = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = event.currentTarget;
    const text = String(new FormData(form).get('text') ?? '').trim();
    if (text !== '') void player.say(text);
    form.reset();
  };
  return (
    <section>
      <h2>Talk</h2>
      <ol class="heard" aria-live="polite">
        {player.heard.map(({ player: who, text }, place) => (
          <li key={place}>
            <span class="soft">{who === player.player ? 'you' : nameOf(who)}</span> {text}
          </li>
        ))}
      </ol>
      <form class="say" onSubmit={say}>
        <input
          name="text"
          aria-label="Say to your region"
          placeholder="Say to your region"
          maxlength={200}
          autocomplete="off"
        />
      </form>
    </section>
  );
}

function You({ player, town, hasStock, land, nameOf }: PlayProps): JSX.Element {
  const { holdings, region, chances } = player;
  return (
    <section>
      <h2>You</h2>
      <ul class="near">
        <li>
          <span>
            <b>{player.name}</b>{' '}
            <span class="soft">
              {region === ''
                ? 'on the way back into the world'
                : `player ${player.player} in ${player.mapName ?? region}`}
            </span>
          </span>
          {holdings !== undefined && <span>{holdings.gold.toLocaleString('en')} gold</span>}
          <button type="button" onClick={() => player.leave()}>
            Leave
          </button>
        </li>
        {hasStock('auctions') && holdings !== undefined && holdings.items.length > 0 && (
          <li class="things">
            <span>Sell by auction</span>
            {holdings.items.slice(0, THINGS_MAX).map(({ id, kind, locked }) => (
              <button
                key={id}
                type="button"
                disabled={locked}
                onClick={() => void player.ask('auctions.open', { items: [id], ...LOT })}
              >
                {kind}
              </button>
            ))}
          </li>
        )}
        {hasStock('land') && <Ground player={player} land={land} nameOf={nameOf} />}
        {chances.map(({ by, text, act, call, args }) => (
          <li key={`${call} ${JSON.stringify(args)}`}>
            <span>
              {by === 0 ? '' : nameOf(by)} <span class="soft">{text}</span>
            </span>
            <button type="button" onClick={() => void player.ask(call, args)}>
              {act}
            </button>
          </li>
        ))}
      </ul>
      <p class="notice" role="status">
        {player.notice ||
          `Walk by arrow keys, or press where to go ${town === undefined ? 'on the map' : 'in the magnifier'}.`}
      </p>
    </section>
  );
}

/** The land on which he stands. */
function Ground({ player, land, nameOf }: Pick<PlayProps, 'player' | 'land' | 'nameOf'>): JSX.Element {
  const parcel = parcelAt(player.place, land);
  const at = player.place;
  const buy = (call: string, args: object, word: string): JSX.Element => (
    <button type="button" onClick={() => void player.ask(call, { at, ...args })}>
      {word}
    </button>
  );
  if (parcel === undefined)
    return (
      <li>
        <span>This land is free</span>
        {buy('land.claim', {}, `Claim for ${CLAIM_GOLD}`)}
      </li>
    );
  if (parcel.owner === player.player)
    return (
      <li>
        <span>This land is yours</span>
      </li>
    );
  const { gold } = parcel;
  return (
    <li>
      <span>Land of {nameOf(parcel.owner)}</span>
      {gold > 0 && buy('land.buy', { gold }, `Buy for ${gold}`)}
    </li>
  );
}

function Things({ player }: Pick<PlayProps, 'player'>): JSX.Element | null {
  const { reachable, sought } = player;
  if (reachable.length === 0) return null;
  // Each keeps its line while it walks, so that nobody presses another.
  const shown = reachable.slice(0, NEAR_MAX).sort((a, b) => a.thing - b.thing);
  return (
    <section>
      <h2>Around you</h2>
      <ul class="near">
        {shown.map(({ thing, name, metres, act }) => (
          <li key={thing}>
            <span>
              {name} <span class="soft">{metres} m</span>
            </span>
            <button type="button" aria-pressed={thing === sought} onClick={() => player.seek(thing)}>
              {act}
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Near({ player, chosen, nameOf }: PlayProps): JSX.Element {
  const { near } = player;
  const shown = near.toSorted((a, b) => Number(b.player === chosen) - Number(a.player === chosen));
  return (
    <section>
      <h2>Near you</h2>
      {near.length === 0 && <p class="soft">Nobody is in sight.</p>}
      <ul class="near">
        {shown.slice(0, NEAR_MAX).map(({ player: other, metres }) => (
          <li key={other} class={other === chosen ? 'chosen' : ''}>
            <span>
              {nameOf(other)} <span class="soft">{metres} m</span>
            </span>
            <button
              type="button"
              disabled={(player.holdings?.gold ?? 0) < GIFT}
              onClick={() => void player.give(other, GIFT)}
              aria-label={`Give ${GIFT} gold to ${nameOf(other)}`}
            >
              Give {GIFT} gold
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

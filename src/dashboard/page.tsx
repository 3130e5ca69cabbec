// Everything on the page besides the globe or the map, put together: Preact draws it anew each second and after each press.
//
// `main.tsx` renders it. Components show what they are given and decide nothing.
import type { JSX, TargetedEvent, TargetedKeyboardEvent } from 'preact';
import { ChangeForm } from './change-form.tsx';
import type { Changes } from './changes.ts';
import { Drills, type DrillProps } from './drills.tsx';
import { Features, type FeaturesProps } from './features.tsx';
import { type GrowthProps, Health } from './health.tsx';
import { Maps } from './maps/map-list.tsx';
import { MapNotes, type MapNotesProps } from './maps/map-notes.tsx';
import { Play, type PlayProps } from './play.tsx';
import { ReplayBar, type ReplayProps } from './replay.tsx';
import { TimeLine, type TimeProps } from './time-line.tsx';
import { clock, stateOf, whole } from './words.ts';
import { Work } from './work.tsx';
import type { WorldModel } from './world-model.ts';
import { RealmChoice, type RealmChoiceProps } from './realm-stage.tsx';

export const TABS = ['Health', 'Numbers', 'Features', 'Play'] as const;
export type Tab = (typeof TABS)[number];

export interface PageProps {
  readonly model: WorldModel;
  readonly nowMs: number;
  readonly tab: Tab;
  readonly drills: DrillProps;
  readonly growth: GrowthProps;
  readonly changes: Changes;
  readonly features: FeaturesProps;
  readonly play: PlayProps;
  readonly time: TimeProps;
  /** It's `undefined` in a world without maps. */
  readonly maps: MapNotesProps | undefined;
  /** It's `undefined` while the world is one realm. */
  readonly realms: RealmChoiceProps | undefined;
  /** While the world is shown as it was. */
  readonly replay: ReplayProps | undefined;
  onTab(tab: Tab): void;
  onTheme(): void;
  /** A number or a name; a sentence where nobody is found. */
  onFind(whom: string): void;
}

export function Page(props: PageProps): JSX.Element {
  const { model, nowMs, tab, drills, changes, play, time, replay } = props;
  const state = stateOf(model, nowMs);
  const then = replay === undefined ? '' : `${clock(nowMs)}: `;
  return (
    <>
      <header>
        <h1>BlueMarble</h1>
        <p class={state.isBad ? 'state bad' : 'state'}>
          {then}
          <span role="status">{state.text}</span>
        </p>
        {props.realms !== undefined && <RealmChoice {...props.realms} />}
        <Find onFind={props.onFind} />
        {model.facts?.console !== undefined && (
          <a class="button" href={model.facts.console} target="_blank" rel="noreferrer">
            Staff console
          </a>
        )}
        <button type="button" class="quiet" onClick={props.onTheme} aria-label="Light or dark">
          ◐
        </button>
      </header>
      <Vitals model={model} maps={props.maps} />
      {props.maps !== undefined && <MapNotes {...props.maps} />}
      <aside>
        <Tabs tab={tab} onTab={props.onTab} />
        <div role="tabpanel" class="panel" aria-label={tab}>
          {tab === 'Health' && (
            <Health model={model} drills={drills} growth={props.growth} realm={props.realms?.chosen} />
          )}
          {tab === 'Numbers' && <Work model={model} />}
          {tab === 'Features' && <Features {...props.features} />}
          {tab === 'Play' && <Play {...play} />}
        </div>
      </aside>
      <footer>
        <TimeLine {...time} />
        {changes.proposal !== undefined && (
          <ChangeForm
            key={JSON.stringify(changes.proposal)}
            changes={changes}
            proposal={changes.proposal}
            view={model.look?.view}
          />
        )}
        {replay === undefined ? <Drills {...drills} /> : <ReplayBar {...replay} />}
      </footer>
    </>
  );
}

/** One stop for who goes by the tab key; arrow keys change between them. */
function Tabs({ tab, onTab }: Pick<PageProps, 'tab' | 'onTab'>): JSX.Element {
  const turn = ({ key, currentTarget }: TargetedKeyboardEvent<HTMLDivElement>): void => {
    const way = key === 'ArrowRight' ? 1 : key === 'ArrowLeft' ? -1 : 0;
    const at = (TABS.indexOf(tab) + way + TABS.length) % TABS.length;
    const [next, button] = [TABS[at], currentTarget.children[at]];
    if (way === 0 || next === undefined || !(button instanceof HTMLElement)) return;
    onTab(next);
    button.focus();
  };
  return (
    <div class="tabs" role="tablist" onKeyDown={turn}>
      {TABS.map((each) => (
        <button
          key={each}
          type="button"
          role="tab"
          aria-selected={each === tab}
          tabIndex={each === tab ? 0 : -1}
          onClick={() => onTab(each)}
        >
          {each}
        </button>
      ))}
    </div>
  );
}

function Find({ onFind }: Pick<PageProps, 'onFind'>): JSX.Element {
  const find = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    onFind(String(new FormData(event.currentTarget).get('whom') ?? ''));
  };
  return (
    <form class="find" role="search" onSubmit={find}>
      <input
        name="whom"
        type="search"
        aria-label="Find a player"
        placeholder="⌕ Find a player"
        autocomplete="off"
        maxlength={64}
      />
    </form>
  );
}

// The three numbers and the corner that stays green: players, answers, how fast they come, what is counted live.

function Vitals({ model: { look }, maps }: Pick<PageProps, 'model' | 'maps'>): JSX.Element {
  const players = look?.view.regions.reduce((sum, region) => sum + region.players, 0);
  const { done = 0, rejected = 0, unavailable = 0, uncertain = 0 } = look?.view.outcomesPerSecond ?? {};
  const open = unavailable + uncertain;
  const list = maps?.isPast === false ? maps.stage.model.list : undefined;
  const { p50Ms } = look?.view.answers ?? {};
  return (
    <section class={maps === undefined ? 'vitals' : 'vitals with-maps'} aria-label="At a glance">
      <dl>
        <Figure name={players === 1 ? 'player' : 'players'} value={players} />
        <Figure name="answers a second" value={look && done + rejected} />
        <Figure name="ms to an answer" value={p50Ms} />
      </dl>
      {players === 0 && (
        <p class="soft">
          Nobody is here yet. Come in under Play, or send test players: <code>bluemarble world players</code>
        </p>
      )}
      {open >= 0.5 && <p class="bad">{whole(open)} calls a second wait or are in doubt</p>}
      <ul class="held" aria-label="Counted all the time">
        {look?.invariants.map(({ name, isHeld, text }) => (
          <li key={name} class={isHeld ? '' : 'bad'} title={text}>
            <span aria-hidden="true">{isHeld ? '✓' : '✕'}</span> {name}
            <span class="hidden">
              : {isHeld ? 'kept' : 'broken'}, {text}
            </span>
          </li>
        ))}
      </ul>
      {list !== undefined && (
        <Maps list={list} shown={maps?.stage.model.map?.id} onChoose={(map) => maps?.stage.choose(map)} />
      )}
    </section>
  );
}

function Figure({ name, value }: { readonly name: string; readonly value: number | undefined }): JSX.Element {
  return (
    <div>
      <dd>{value === undefined ? '–' : whole(value)}</dd>
      <dt>{name}</dt>
    </div>
  );
}

// Health at a glance: every region, zone and group as a row of its copies, and what each promise does for whom.
//
// A row opens to its copies by name, where an operator kills, stops and starts them.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { troublesOf } from '../wire/status/troubles.ts';
import type { RegionStanding } from '../wire/page/watch.ts';
import type { NodeView, RegionView, WorldView } from '../wire/status/world-view.ts';
import { notableZones, regionsWithZones } from '../wire/status/zone-views.ts';
import type { Proposal } from './changes.ts';
import { SeriesLines } from './series-lines.tsx';
import type { DrillProps } from './drills.tsx';
import { counted, loadWords } from './growth-words.ts';
import { hueOf } from './look.ts';
import { NodeList } from './node-list.tsx';
import { brief, cellsOf, conditionOf, deedsOf, listed, meanwhile, PROMISES, shownAs } from './words.ts';
import { isServed, type Series, type WorldModel } from './world-model.ts';
import { withFewRealms } from '../wire/status/realm-views.ts';
import { realmRegionName } from '../wire/topology/realms.ts';

/** A lag below this many entries is none to speak of. */
const LAG_TOP = 20;
/** Each region lists this many zones, until the reader asks for all. */
const ZONES_LISTED_MAX = 8;
const SENTENCES_MAX = 8;

interface Copy {
  readonly name: string;
  readonly leads: boolean;
  /** `undefined`: it is not heard of. */
  readonly lag: number | undefined;
  /** Up to now. */
  readonly lags: Series;
}

interface RowOf {
  readonly name: string;
  readonly who: string;
  /** "term 4", "epoch 2". */
  readonly reign: string;
  /** The one that leads first. */
  readonly copies: readonly Copy[];
  readonly hue?: string | undefined;
  readonly isCut: boolean;
  readonly isZone?: boolean;
  /** A second line, with the load of a zone or of a busy region. */
  readonly note?: JSX.Element | undefined;
  /** The buttons of an open row. */
  readonly acts?: JSX.Element;
}

export interface GrowthProps {
  /** It's `undefined` for a past world, and for one that runs in one process. */
  readonly onPropose: ((proposal: Proposal) => void) | undefined;
  /** It's `undefined` without a globe. */
  readonly onShowZone: ((zone: string) => void) | undefined;
}

interface HealthProps {
  readonly model: WorldModel;
  readonly drills: DrillProps;
  readonly growth: GrowthProps;
  /** Among many realms, the panel shows the logs of this one. */
  readonly realm?: string | undefined;
}

export function Health({ model, drills, growth, realm }: HealthProps): JSX.Element {
  const [showsAllZones, setShowsAllZones] = useState(false);
  const { look, facts } = model;
  if (look === undefined || facts === undefined) return <p class="soft">Nothing is known yet.</p>;
  const few = withFewRealms(look.view, realm);
  const standings = look.standings.filter(({ region }) => few.regions.some((each) => each.region === region));
  const regions = regionsWithZones(few.regions).flatMap(({ region, zones }) => [
    regionRow(region, zones, { model, growth }),
    ...notableZones(zones, showsAllZones ? Infinity : ZONES_LISTED_MAX).map((zone) =>
      regionRow(zone, [], { model, growth }),
    ),
  ]);
  const hidden = few.regions.length - regions.length;
  const groups = few.groups.map((group) => groupRow(group, model));
  const waits = meanwhile(facts.features, look.standings);
  return (
    <>
      <Sentences title="Trouble" kind="troubles" of={troublesOf(look.view)} />
      <Sentences title="Not finished" kind="unfinished" of={look.view.unfinished ?? []} />
      <section>
        <h2>What players can do</h2>
        <Promises model={model} standings={standings} />
        {waits.map((sentence) => (
          <p key={sentence} class="meanwhile">
            {sentence}
          </p>
        ))}
        {waits.length === 0 && (
          <p class="soft">All of it goes on everywhere. Cut a region off, and see what still does.</p>
        )}
      </section>
      <Rows
        title="Regions"
        columns={['players', 'epoch', 'copies', 'behind']}
        of={regions}
        nodes={look.view.nodes}
        drills={drills}
      />
      {(hidden > 0 || showsAllZones) && (
        <button type="button" onClick={() => setShowsAllZones(!showsAllZones)}>
          {showsAllZones ? 'Show fewer zones' : `Show ${counted(hidden, 'more zone')}`}
        </button>
      )}
      <Rows
        title="Groups"
        columns={['led by', 'term', 'copies', 'behind']}
        of={groups}
        nodes={look.view.nodes}
        drills={drills}
      />
      <NodeList view={look.view} onPropose={growth.onPropose} />
    </>
  );
}

function Sentences(props: {
  readonly title: string;
  readonly kind: string;
  readonly of: readonly string[];
}): JSX.Element {
  const { title, kind, of: sentences } = props;
  if (sentences.length === 0) return <></>;
  return (
    <section>
      <h2>{title}</h2>
      <ul class={kind}>
        {sentences.slice(0, SENTENCES_MAX).map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
      </ul>
      {sentences.length > SENTENCES_MAX && (
        <p class="soft">
          and {sentences.length - SENTENCES_MAX} more: see <code>bluemarble status</code>
        </p>
      )}
    </section>
  );
}

/** A region's row counts the players of its `zones`, too. */
function regionRow(
  view: RegionView,
  zones: readonly RegionView[],
  { model, growth }: Pick<HealthProps, 'model' | 'growth'>,
): RowOf {
  const { region, zone, primary, players, epoch, stage = 'normal' } = view;
  const copies = view.copies.map(({ name, lagEntries: lag }) => {
    return { name, leads: name === primary, lag, lags: model.lagsOf(region, name) };
  });
  const own = zones.length === 0 ? [] : [`${counted(players, 'player')} outside its zones`];
  const inZone = zone?.isSpare === false ? [counted(players, 'player')] : [];
  const omitted = model.facts?.zones?.find(({ name }) => name === region)?.omitted;
  const undrawn = omitted === undefined ? '' : `${counted(omitted, 'cell')} not drawn`;
  const load = [...own, ...inZone, loadWords(view), undrawn].filter(Boolean).join(', ');
  const isNoted = zone !== undefined || zones.length > 0 || stage !== 'normal';
  return {
    name: region,
    who: zones.reduce((sum, each) => sum + each.players, players).toLocaleString('en'),
    reign: `epoch ${epoch}`,
    copies,
    hue: hueOf(model.look?.view.regions.indexOf(view) ?? 0),
    isCut: !isServed(view),
    isZone: zone !== undefined,
    note: isNoted ? <small class={stage === 'normal' ? 'note' : 'note bad'}>{load}</small> : undefined,
    acts: <ZoneButtons view={view} load={isNoted ? '' : load} growth={growth} />,
  };
}

function ZoneButtons(props: {
  readonly view: RegionView;
  readonly load: string;
  readonly growth: GrowthProps;
}): JSX.Element {
  const { region: name, zone } = props.view;
  const { onPropose, onShowZone } = props.growth;
  if (zone?.isSpare === true) return <></>;
  const button = (word: string, onClick: () => void): JSX.Element => (
    <button type="button" onClick={onClick} aria-label={`${word} ${name}`}>
      {word}
    </button>
  );
  return (
    <p class="acts">
      <span class="soft">{props.load}</span>
      {onShowZone && (zone?.tileCount ?? 0) > 0 && button('Show', () => onShowZone(name))}
      {onPropose && button('Split', () => onPropose({ kind: 'split', name }))}
      {onPropose && zone && button('Merge', () => onPropose({ kind: 'merge', name }))}
    </p>
  );
}

function groupRow({ group, leader, term, members }: WorldView['groups'][number], model: WorldModel): RowOf {
  const copies = members.map(({ name, lag }) => ({
    name,
    leads: name === leader,
    lag,
    lags: model.lagsOf(group, name),
  }));
  return { name: group, who: leader ?? 'nobody', reign: `term ${term}`, copies, isCut: leader === undefined };
}

function Rows(props: {
  readonly title: string;
  /** What stands in the row, for who wonders. */
  readonly columns: readonly [who: string, reign: string, copies: string, lag: string];
  readonly of: readonly RowOf[];
  readonly nodes: readonly NodeView[];
  readonly drills: DrillProps;
}): JSX.Element {
  return (
    <section>
      <h2 class="columns">
        <span>{props.title}</span>
        {props.columns.map((column) => (
          <small key={column} aria-hidden="true">
            {column}
          </small>
        ))}
      </h2>
      {props.of.map((row) => (
        <Row key={row.name} row={row} nodes={props.nodes} drills={props.drills} />
      ))}
    </section>
  );
}

function Row({
  row,
  nodes,
  drills,
}: {
  readonly row: RowOf;
  readonly nodes: readonly NodeView[];
  readonly drills: DrillProps;
}): JSX.Element {
  const { name, who, reign, hue, isCut } = row;
  const copies = row.copies.toSorted((a, b) => Number(b.leads) - Number(a.leads));
  const known = copies.flatMap(({ lag }) => lag ?? []);
  return (
    <details
      name="row"
      class={`row${isCut ? ' cut' : ''}${row.isZone === true ? ' zone' : ''}`}
      style={hue === undefined ? {} : { '--hue': `var(--${isCut ? 'soft' : hue})` }}
    >
      <summary>
        <b title={name}>{name.replace(realmRegionName(''), '')}</b>
        <span class="who">
          {hue === undefined && <span class="hidden">led by </span>}
          {who}
          {hue !== undefined && <span class="hidden"> players, </span>}
        </span>
        <span class="reign" title={reign}>
          <span class="hidden">{reign.split(' ')[0]} </span>
          {reign.split(' ')[1]}
        </span>
        <span class="copies" aria-hidden="true">
          {copies.map((copy) => (
            <i key={copy.name} class={squareOf(copy)} title={copyWords(copy)} />
          ))}
        </span>
        <SeriesLines of={copies.map(({ lags }) => lags)} top={LAG_TOP} />
        <span class="lag">
          <span class="hidden">behind by </span>
          {known.length === 0 ? '–' : brief(Math.max(...known))}
        </span>
        {row.note}
      </summary>
      <ul>
        {copies.map((copy) => (
          <li key={copy.name}>
            <i class={squareOf(copy)} aria-hidden="true" />
            <span>{copyWords(copy)}</span>
            {!copy.leads && <SeriesLines of={[copy.lags]} top={LAG_TOP} />}
            <NodeButtons node={nodes.find((node) => node.name === copy.name)} drills={drills} />
          </li>
        ))}
      </ul>
      {row.acts}
    </details>
  );
}

function NodeButtons({
  node,
  drills: { onOrder, isPast },
}: {
  readonly node: NodeView | undefined;
  readonly drills: DrillProps;
}): JSX.Element {
  if (node === undefined) return <></>;
  const { name, condition } = node;
  if (isPast) return condition === 'up' ? <></> : <em class="acts">{conditionOf(node)}</em>;
  const button = (kind: 'kill' | 'pause' | 'resume' | 'restart', word: string): JSX.Element => (
    <button key={kind} type="button" onClick={() => onOrder({ kind, nodes: [name] })} aria-label={`${word} ${name}`}>
      {word}
    </button>
  );
  if (condition === 'paused')
    return (
      <span class="acts">
        {button('resume', 'Go on')}
        {button('kill', 'Kill')}
      </span>
    );
  const isThere = condition === 'up' || condition === 'silent' || condition === 'starting';
  if (isThere)
    return (
      <span class="acts">
        {button('pause', 'Stop')}
        {button('kill', 'Kill')}
      </span>
    );
  return (
    <span class="acts">
      <em>{conditionOf(node)}</em>
      {button('restart', 'Start')}
    </span>
  );
}

/** The first one leads; a hollow one is not heard of. */
function squareOf({ leads, lag }: Copy): string {
  if (lag === undefined && !leads) return 'gone';
  return leads ? 'leads' : '';
}

function copyWords({ name, leads, lag }: Copy): string {
  if (leads) return `${name} leads`;
  if (lag === undefined) return `${name} is not heard of`;
  return lag === 0 ? `${name} is level` : `${name} is ${lag.toLocaleString('en')} behind`;
}

function Promises({
  model,
  standings,
}: {
  readonly model: WorldModel;
  readonly standings: readonly RegionStanding[];
}): JSX.Element {
  const features = model.facts?.features ?? [];
  return (
    <table class="promises">
      <thead class="hidden">
        <tr>
          <th>Promise</th>
          {standings.map(({ region }) => (
            <th key={region} scope="col">
              {region}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {PROMISES.map(({ kind, rule }) => {
          const names = features.filter(({ promise }) => shownAs(promise) === kind).map(({ name }) => name);
          if (names.length === 0) return undefined;
          return (
            <tr key={kind}>
              <th scope="row" title={`${kind}: ${names.join(', ')}`}>
                {listed(deedsOf(kind, features))} <small>{rule}</small>
              </th>
              {cellsOf(kind, features, standings).map(({ region, waiting, isAll }, place) => (
                <td
                  key={region}
                  style={{ '--hue': `var(--${hueOf(place)})` }}
                  title={waiting.length === 0 ? `${region}: goes on` : `${region}: ${waiting.join(', ')} wait`}
                >
                  <i class={waiting.length === 0 ? '' : isAll ? 'waits' : 'partly'} aria-hidden="true" />
                  <span class="hidden">{waiting.length === 0 ? 'goes on' : `${waiting.join(', ')} wait`}</span>
                </td>
              ))}
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

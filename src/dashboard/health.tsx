// Health at a glance: every region and group as a row of its copies, and what each promise does for whom.
//
// A row opens to its copies by name, where an operator kills, stops and starts them.
import type { JSX } from 'preact';
import { troublesOf } from '../wire/troubles.ts';
import type { RegionStanding } from '../wire/watch.ts';
import type { NodeView, WorldView } from '../wire/world-view.ts';
import { SeriesLines } from './series-lines.tsx';
import type { DrillProps } from './drills.tsx';
import { hueOf } from './look.ts';
import { brief, cellsOf, conditionOf, deedsOf, listed, meanwhile, PROMISES, shownAs } from './words.ts';
import { isServed, type Series, type WorldModel } from './world-model.ts';

/** A lag below this many entries is none to speak of. */
const LAG_TOP = 20;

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
}

interface HealthProps {
  readonly model: WorldModel;
  readonly drills: DrillProps;
}

export function Health({ model, drills }: HealthProps): JSX.Element {
  const { look, facts } = model;
  if (look === undefined || facts === undefined) return <p class="soft">Nothing is known yet.</p>;
  const regions = look.view.regions.map((view, place): RowOf => {
    const copies = view.copies.map(({ name, lagEntries: lag }) => {
      return { name, leads: name === view.primary, lag, lags: model.lagsOf(view.region, name) };
    });
    const isCut = !isServed(view);
    const who = view.players.toLocaleString('en');
    return { name: view.region, who, reign: `epoch ${view.epoch}`, copies, hue: hueOf(place), isCut };
  });
  const groups = look.view.groups.map((group) => groupRow(group, model));
  const waits = meanwhile(facts.features, look.standings);
  const troubles = troublesOf(look.view);
  return (
    <>
      {troubles.length > 0 && (
        <section>
          <h2>Trouble</h2>
          <ul class="troubles">
            {troubles.map((trouble) => (
              <li key={trouble}>{trouble}</li>
            ))}
          </ul>
        </section>
      )}
      <section>
        <h2>What players can do</h2>
        <Promises model={model} standings={look.standings} />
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
      <Rows
        title="Groups"
        columns={['led by', 'term', 'copies', 'behind']}
        of={groups}
        nodes={look.view.nodes}
        drills={drills}
      />
    </>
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
      class={isCut ? 'row cut' : 'row'}
      style={hue === undefined ? {} : { '--hue': `var(--${isCut ? 'soft' : hue})` }}
    >
      <summary>
        <b>{name}</b>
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
    </details>
  );
}

function NodeButtons({
  node,
  drills: { onOrder },
}: {
  readonly node: NodeView | undefined;
  readonly drills: DrillProps;
}): JSX.Element {
  if (node === undefined) return <></>;
  const { name, condition } = node;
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

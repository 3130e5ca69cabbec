// The texts around the shown map: its title, the legend, and the card of the selected player or thing.
//
// `page.tsx` lays them over the canvas of `map-stage.ts`. Players' names and rows become text, never markup.
import type { JSX } from 'preact';
import type { SceneMap, SeenRow } from '../../wire/page/map-views.ts';
import { span, whole } from '../words.ts';
import { wordHues } from './layer-painter.ts';
import { labelOf } from './listed-maps.ts';
import type { MapStage } from './map-stage.ts';

/** The legend names this many words of layers. More would cover the map. */
const WORDS_MAX = 14;

export interface MapNotesProps {
  readonly stage: MapStage;
  /** Whether the page shows an earlier moment. */
  readonly isPast: boolean;
  nameOf(player: number): string;
  /** It's `undefined` if the world serves no console. */
  readonly consoleAddress: string | undefined;
}

type Props = MapNotesProps & { readonly map: SceneMap };

export function MapNotes(props: MapNotesProps): JSX.Element {
  const { model } = props.stage;
  const { map, isClosed } = model;
  if (props.isPast || map === undefined) {
    return (
      <section class="notes empty soft">
        {props.isPast
          ? "The dashboard doesn't record maps. It shows them only in the present."
          : 'Waiting for the maps'}
      </section>
    );
  }
  const staleMs = model.staleMs(performance.now());
  return (
    <section class={isClosed || staleMs !== undefined ? 'notes faded' : 'notes'} aria-label="The shown map">
      <div class="title">
        <b>{labelOf(map)}</b>
        {isClosed || staleMs !== undefined ? (
          <span class="bad">
            {isClosed ? 'This instance has closed.' : `No primary answers. This picture is ${span(staleMs ?? 0)} old.`}
          </span>
        ) : (
          <span class="soft">
            {map.isLevel === true
              ? `a level's floor from above, ${Math.round(map.width * map.metresPerTile)} × ${Math.round(map.height * map.metresPerTile)} m`
              : `${map.width} × ${map.height} tiles of ${map.metresPerTile} m`}
            {map.layers && model.blocks.step > 1 && `; layers sampled every ${model.blocks.step} tiles`}
            {map.omitted > 0 && `; ${whole(map.omitted)} players and things aren't drawn`}
          </span>
        )}
        {!props.stage.isWhole && (
          <button type="button" onClick={() => props.stage.showWhole()}>
            Whole map
          </button>
        )}
      </div>
      <Card {...props} map={map} />
      {!isClosed && <Legend {...props} map={map} />}
    </section>
  );
}

function Legend({ map, stage }: Props): JSX.Element {
  const tables = map.tables.filter(({ isDoors }) => !isDoors).toSorted((a, b) => a.of.localeCompare(b.of));
  const closed = map.doors.filter(([, isClosed]) => isClosed).length;
  return (
    <ul class="legend" aria-label="Legend">
      <li>
        <i class="player" /> players {whole(map.players.length)}
      </li>
      {tables.map(({ of, things }) => (
        <li key={of}>
          <label>
            <input class="hidden" type="checkbox" checked={stage.shows(of)} onChange={() => stage.toggle(of)} />
            <i class="thing" style={{ '--hue': `var(--${stage.hueOf(of)})` }} /> {of} {whole(things.length)}
          </label>
        </li>
      ))}
      {wordHues(map.layers ?? [])
        .slice(0, WORDS_MAX)
        .map(({ layer, word, hue }) => (
          <li key={`${layer} ${word}`} title={map.layers?.[layer]?.name}>
            <i style={{ '--hue': `var(--${hue})` }} /> {word}
          </li>
        ))}
      {map.doors.length > 0 && (
        <li>
          <i class="door" /> doors {whole(map.doors.length)}, {whole(closed)} closed
        </li>
      )}
    </ul>
  );
}

function Card({ map, stage, nameOf, consoleAddress }: Props): JSX.Element | null {
  const { request, selectedRows: rows, isFollowing } = stage.model;
  const { player, thing } = request;
  if (rows === undefined || (player === 0 && thing === null)) return null;
  const figures = player > 0 ? map.players : map.tables.flatMap(({ things }) => things);
  const [, x, y] = figures.find(([number]) => number === (player || thing)) ?? [];
  const [first] = rows;
  // The card keeps clear of its figure.
  const isEast = stage.isWhole && (x ?? 0) > (map.width * 2) / 3;
  const absent =
    player === 0
      ? 'It has left this map, or its row is gone.'
      : isFollowing
        ? 'Not in the world now.'
        : 'Not on this map now.';
  return (
    <article class={isEast ? 'card west' : 'card'} aria-label="Selected">
      <h2>
        <b>{player > 0 ? nameOf(player) : (first?.of ?? 'Gone')}</b>
        <button type="button" class="quiet" aria-label="Close" onClick={() => stage.unselect()}>
          ×
        </button>
      </h2>
      <p class="soft">
        {x === undefined || y === undefined
          ? absent
          : `${player > 0 ? `player ${player}` : `key ${first?.key}`} at ${x.toFixed(1)}, ${y.toFixed(1)}`}
      </p>
      {rows.map(({ of, row }) => (
        <Columns key={of} of={of} row={row} hasTitle={player > 0} />
      ))}
      {player > 0 && (
        <div class="acts">
          {!isFollowing && (
            <button type="button" onClick={() => stage.follow(player)}>
              Follow
            </button>
          )}
          {consoleAddress !== undefined && (
            <a class="button" href={`${consoleAddress}#/players/${player}`} target="_blank" rel="noreferrer">
              Open in the console
            </a>
          )}
        </div>
      )}
    </article>
  );
}

function Columns({ of, row, hasTitle }: Omit<SeenRow, 'key'> & { readonly hasTitle: boolean }): JSX.Element {
  const columns: Readonly<Record<string, unknown>> = JSON.parse(row);
  return (
    <div>
      {hasTitle && <small>{of}</small>}
      <dl class="figures">
        {Object.entries(columns).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt> <dd>{typeof value === 'string' ? value : JSON.stringify(value)}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

// The buttons that break the world and mend it again.
//
// A cut or a slow link is drawn as a line on the globe, or chosen out of the list that opens with the button.
import type { JSX, TargetedEvent } from 'preact';
import type { NodePlace } from '../wire/page/watch.ts';
import type { WorldView } from '../wire/status/world-view.ts';
import type { Order } from './operator.ts';

export type Drill = 'cut' | 'slow';

export interface DrillProps {
  /** Whether there are processes to cut off: a world that is being written runs in one. */
  readonly hasServers: boolean;
  readonly hasGlobe: boolean;
  /** The page shows an earlier moment, and an order would hit the present world. */
  readonly isPast: boolean;
  readonly view: WorldView | undefined;
  /** Nodes by the data centre that they stand in. */
  readonly centres: readonly Centre[];
  /** The line that is to be drawn, if any. */
  readonly drill: Drill | undefined;
  readonly mayOrder: boolean;
  /** What the world answered last, or why it was not asked. */
  readonly answer: string;
  onDrill(drill: Drill | undefined): void;
  onOrder(order: Order): void;
  onPart(nodes: readonly string[]): void;
  onMend(): void;
  onKey(key: string): void;
}

export interface Centre {
  readonly name: string;
  readonly nodes: readonly string[];
}

const WORDS = { cut: 'Cut off', slow: 'Slow down' } as const;

/** Named after the region whose own node stands there. */
export function centresOf(places: readonly NodePlace[], regions: readonly string[]): readonly Centre[] {
  const byPlace = Map.groupBy(places, ({ lat, lon }) => `${lat} ${lon}`);
  return [...byPlace.values()].map((nodes) => {
    const names = nodes.map(({ name }) => name);
    return { name: names.find((name) => regions.includes(name)) ?? names[0] ?? '', nodes: names };
  });
}

export function Drills(props: DrillProps): JSX.Element {
  const { view, drill, mayOrder, answer, centres } = props;
  const isBroken =
    view !== undefined && (view.linkFaults.length > 0 || view.nodes.some(({ condition }) => condition !== 'up'));
  const toggle = (which: Drill): JSX.Element => (
    <button
      type="button"
      aria-pressed={drill === which}
      onClick={() => props.onDrill(drill === which ? undefined : which)}
    >
      {which === 'cut' ? 'Cut' : 'Slow'}
    </button>
  );
  return (
    <div class="drills">
      {drill !== undefined && (
        <div class="choice">
          {mayOrder ? (
            <>
              <p>{props.hasGlobe ? 'Draw a line on the globe, or choose:' : 'Choose a data centre:'}</p>
              {centres.map(({ name, nodes }) => (
                <button key={name} type="button" onClick={() => props.onPart(nodes)} title={nodes.join(', ')}>
                  {WORDS[drill]} {name}
                </button>
              ))}
            </>
          ) : (
            <Key onKey={props.onKey} answer={answer} />
          )}
        </div>
      )}
      {answer !== '' && drill === undefined && (
        <p class="answer" role="status">
          {answer}
        </p>
      )}
      {props.hasServers && (
        <div class="bar" role="toolbar" aria-label="Drills">
          {toggle('cut')}
          {toggle('slow')}
          <button type="button" disabled={!isBroken} onClick={props.onMend}>
            Heal
          </button>
        </div>
      )}
    </div>
  );
}

/** For who came by the address that only watches. */
function Key({ onKey, answer }: Pick<DrillProps, 'onKey' | 'answer'>): JSX.Element {
  const use = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    onKey(String(new FormData(event.currentTarget).get('key') ?? ''));
  };
  return (
    <form onSubmit={use}>
      <label>
        <p>
          To change the world, this page needs the operator's key. <code>npx bluemarble world dashboard</code> prints an
          address that has it. Paste that here:
        </p>
        <input name="key" type="password" autocomplete="off" required />
      </label>
      <button type="submit">Use it</button>
      <p class="bad" role="status">
        {answer}
      </p>
    </form>
  );
}

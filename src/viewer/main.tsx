// The page that shows designers their levels as the servers see them.
//
// `bluemarble feature maps --page` writes it as one file, with the levels inside. Names stay text, never markup.
import { type JSX, render } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { objectLabel } from '../base/tile-grid.ts';
import { type LevelView, REACH_WORDS, type ViewedObject } from '../wire/page/level-view.ts';
import { COLOURS, LevelStage, type Shown } from './level-stage.ts';

const LEGEND = [
  [COLOURS.solids, 'solids, which stop players and sight'],
  [COLOURS.reached, 'floor that joins the spawn point'],
  [COLOURS.apart, "floor that creatures can't reach"],
] as const;
/** A click on an object cuts the level this far above it, so that no roof hides it. */
const HEADROOM_METRES = 2.2;

function Viewer({ levels }: { readonly levels: readonly LevelView[] }): JSX.Element | null {
  const [level, choose] = useState(levels[0]);
  const [stage, setStage] = useState<LevelStage>();
  const [shown, setShown] = useState<Shown>({ solids: true, floor: true, cutMetres: 0 });
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    if (canvas.current === null || level === undefined) return undefined;
    const next = new LevelStage(canvas.current, level);
    setStage(next);
    setShown({ solids: true, floor: true, cutMetres: topOf(next) });
    return () => next.close();
  }, [level]);
  useEffect(() => stage?.show(shown), [stage, shown]);
  if (level === undefined) return null;
  const visit = (object: ViewedObject): void => {
    setShown({ ...shown, cutMetres: object.y + HEADROOM_METRES });
    stage?.lookAt(object);
  };
  const [reached, unreached] = [true, false].map((is) =>
    level.objects.filter(({ reach }) => (reach === 'reached') === is),
  );
  return (
    <>
      <aside>
        <h1>{level.name}</h1>
        {levels.length > 1 && (
          <select aria-label="Level" onChange={(event) => choose(levels[event.currentTarget.selectedIndex])}>
            {levels.map(({ name }) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
        {stage && <Switches stage={stage} shown={shown} change={setShown} />}
        <Objects title="Unreachable objects" objects={unreached ?? []} visit={visit} />
        <Objects title="Objects" objects={reached ?? []} visit={visit} />
      </aside>
      <main>
        <canvas
          key={level.name}
          ref={canvas}
          tabIndex={0}
          role="img"
          aria-label="The level. Arrow keys move the view."
        />
      </main>
    </>
  );
}

function topOf({ bounds }: LevelStage): number {
  return Math.ceil(bounds.max.y + HEADROOM_METRES);
}

function Switches(props: {
  readonly stage: LevelStage;
  readonly shown: Shown;
  change(shown: Shown): void;
}): JSX.Element {
  const { stage, shown, change } = props;
  return (
    <>
      <ul>
        {LEGEND.map(([background, meaning]) => (
          <li key={meaning}>
            <i style={{ background }} />
            {meaning}
          </li>
        ))}
      </ul>
      {(['solids', 'floor'] as const).map((part) => (
        <label key={part}>
          <input type="checkbox" checked={shown[part]} onChange={() => change({ ...shown, [part]: !shown[part] })} />
          Show the {part}
        </label>
      ))}
      <label>
        Cut above {shown.cutMetres.toFixed(1)} m
        <input
          type="range"
          min={Math.floor(stage.bounds.min.y)}
          max={topOf(stage)}
          step={0.1}
          value={shown.cutMetres}
          onInput={(event) => change({ ...shown, cutMetres: event.currentTarget.valueAsNumber })}
        />
      </label>
      <small>Drag to turn, right-drag to move, and scroll to zoom.</small>
    </>
  );
}

interface ObjectsProps {
  readonly title: string;
  readonly objects: readonly ViewedObject[];
  visit(object: ViewedObject): void;
}

function Objects({ title, objects, visit }: ObjectsProps): JSX.Element | null {
  if (objects.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      <ul>
        {objects.map((object) => (
          <li key={object.id}>
            <button type="button" onClick={() => visit(object)}>
              <i style={{ background: object.reach === 'reached' ? COLOURS.object : COLOURS.unreached }} />
              {object.name || objectLabel(object)}
              <small>
                {object.type} at {[object.x, object.y, object.z].map((metres) => metres.toFixed(1)).join(', ')}
                {object.reach !== 'reached' && `: ${REACH_WORDS[object.reach]}`}
              </small>
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

const levels: readonly LevelView[] = JSON.parse(document.getElementById('levels')?.textContent ?? '[]');
render(<Viewer levels={levels} />, document.getElementById('viewer') ?? document.body);

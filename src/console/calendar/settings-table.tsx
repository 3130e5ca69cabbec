// Lists settings, or the cells of a sheet, with their present values and a button that plans each.
import type { JSX, TargetedEvent } from 'preact';
import { useId, useState } from 'preact/hooks';
import {
  type CellsPage,
  LIST_CELLS,
  type ListedSetting,
  PLAN_ENTRY,
  SETTING_NAME_MAX,
  type SettingsList,
} from '../../wire/settings/calendar-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { addressOf } from '../kit/address.ts';
import { Badge, Card, type Column, Table } from '../kit/parts.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count, joined, valueText } from '../kit/words.ts';
import { planning, presentText } from './plan-action.ts';

interface TableProps {
  readonly label: string;
  readonly settings: readonly ListedSetting[];
  readonly list: SettingsList;
  readonly empty: string;
  /** The table leaves this start of each name out. */
  readonly prefix?: string;
}

export function SettingsTable({ label, settings, list, empty, prefix = '' }: TableProps): JSX.Element {
  const plan: Column<ListedSetting> = {
    title: 'Actions',
    isActions: true,
    cell: (setting) => <ActionButton {...planning([setting], list)} look="small" />,
  };
  const columns: readonly Column<ListedSetting>[] = [
    { title: 'Name', cell: ({ name }) => <bdi class="setting">{name.slice(prefix.length)}</bdi> },
    { title: 'Now', cell: (setting) => <Present setting={setting} /> },
    { title: 'Default', cell: (setting) => <bdi class="soft">{valueText(setting.default)}</bdi> },
    ...(may(PLAN_ENTRY) ? [plan] : []),
  ];
  return <Table label={label} rows={settings} columns={columns} empty={empty} keyOf={({ name }) => name} />;
}

function Present({ setting }: { readonly setting: ListedSetting }): JSX.Element {
  return (
    <>
      <bdi>{presentText(setting)}</bdi>{' '}
      {setting.present.some(({ entry }) => entry !== null) && <Badge tone="warn">changed</Badge>}
    </>
  );
}

interface SheetProps {
  readonly sheet: SettingsList['sheets'][number];
  readonly list: SettingsList;
  readonly find: string;
}

export function Sheet({ sheet, list, find }: SheetProps): JSX.Element {
  const id = useId();
  const [typed, setTyped] = useState(find);
  /** The start of each page so far. A new search begins at the first. */
  const [trail, setTrail] = useState({ find, starts: [0] });
  const starts = trail.find === find ? trail.starts : [0];
  const args = { sheet: sheet.name, find, after: starts.at(-1) };
  const page = useAnswer(() => query<CellsPage>(LIST_CELLS, args), [args]);
  const search = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    location.hash = addressOf(['calendar', 'sheets', sheet.name], { find: typed.trim() });
  };
  return (
    <Card title={`Sheet ${sheet.name}`}>
      <p class="soft">
        It has {count(sheet.rows, 'row')}. You can override {joined(sheet.columns)}.
      </p>
      <form class="row" role="search" onSubmit={search}>
        <label for={id}>Find a cell</label>
        <input
          id={id}
          type="search"
          value={typed}
          maxLength={SETTING_NAME_MAX}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <button type="submit">Find</button>
      </form>
      <Loaded from={page}>
        {({ cells }) => (
          <SettingsTable
            label="Cells"
            settings={cells}
            list={list}
            prefix={`${sheet.name}.`}
            empty="No cell has such a name."
          />
        )}
      </Loaded>
      <Pager starts={starts} next={page.value?.next ?? null} onTurn={(now) => setTrail({ find, starts: now })} />
    </Card>
  );
}

interface PagerProps {
  readonly starts: readonly number[];
  readonly next: number | null;
  onTurn(starts: number[]): void;
}

/** The buttons stay while a page loads, so a keyboard keeps its place. */
function Pager({ starts, next, onTurn }: PagerProps): JSX.Element {
  const isFirst = starts.length === 1;
  return (
    <div class="row" hidden={isFirst && next === null}>
      <button type="button" aria-disabled={isFirst} onClick={() => isFirst || onTurn(starts.slice(0, -1))}>
        Previous page
      </button>
      <button type="button" aria-disabled={next === null} onClick={() => next === null || onTurn([...starts, next])}>
        Next page
      </button>
    </div>
  );
}

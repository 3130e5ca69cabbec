// Send windows keep summaries of their open numbers. These must always match a look at the numbers themselves.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { SERVICE_OUTSTANDING_MAX } from '../../../src/wire/calls/command.ts';
import { SendWindows } from '../../../src/world/sagas/send-windows.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';

const HOME = 11;
const LATEST = 255;

interface Model {
  last: number;
  waiting: number;
  readonly open: Set<number>;
}

function answeredBelow({ last, open }: Model): number {
  return Math.min(last + 1, ...open);
}

function nextOf(model: Model): number | undefined {
  const { last, waiting, open } = model;
  const isBusy = Array.from({ length: LATEST }, (_, ago) => last - ago).every((number) => open.has(number));
  if (waiting === 0 || isBusy || last + 1 >= answeredBelow(model) + SERVICE_OUTSTANDING_MAX) return undefined;
  model.waiting -= 1;
  open.add(++model.last);
  return model.last;
}

function reloaded(windows: SendWindows, undoLog: UndoLog): SendWindows {
  const writer = new ByteWriter();
  windows.save(writer);
  const loaded = new SendWindows(undoLog);
  loaded.load(new ByteReader(writer.finish()));
  undoLog.commit();
  return loaded;
}

test('a window gives out the same numbers after answers in any order, undone entries and restarts', () => {
  const [random, undoLog] = [new Random(1), new UndoLog()];
  let windows = new SendWindows(undoLog);
  let model: Model = { last: 0, waiting: 0, open: new Set() };
  let timesHeldUp = 0;
  for (let entry = 0; entry < 60; entry++) {
    const before = structuredClone(model);
    for (let left = random.integer(0, 1) * 150; left > 0; left--, model.waiting++)
      windows.wait(HOME, { saga: entry, step: 0, isUndo: false });
    const share = random.integer(0, 2) ** 4;
    for (const number of [...model.open].filter(() => random.chance(share, 20))) {
      windows.answered(HOME, number);
      model.open.delete(number);
    }
    for (let next = nextOf(model); next !== undefined; next = nextOf(model))
      assert.equal(windows.next(HOME)?.number, next);
    assert.equal(windows.next(HOME), undefined);
    if (model.waiting > 0) timesHeldUp += 1;
    if (random.chance(1, 4)) {
      undoLog.undo();
      model = before;
    } else undoLog.commit();
    if (random.chance(1, 4)) windows = reloaded(windows, undoLog);
    assert.equal(windows.answeredBelow(HOME), answeredBelow(model));
  }
  assert.ok(timesHeldUp > 0);
});

// Turns one cell of designers' data into a value of its column.
//
// `data-table.ts` calls it. A text is read as a spreadsheet wrote it, and any other JSON value must fit as it is.
import { InvalidInputError } from '../../base/errors.ts';
import type { ColumnFacts } from '../../wire/columns.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import { decimalIn, type DecimalMark, numberIn, timeIn } from './cell-numbers.ts';
import { DECIMAL_FORM } from './decimal.ts';

/** Spreadsheets write flags in the user's language. */
const YES = /^(?:true|yes|y|t|x|1|on|ja|wahr|waar|oui|vrai|s[iíì]|verdadero|verdadeiro|vero|prawda|истина)$/i;
const NO = /^(?:false|no|n|f|0|off|nein|nee|falsch|onwaar|non|faux|falso|fałsz|ложь)$/i;
const FORMULA_ERROR = /^(?:#(?:N\/A|NV|DIV\/0!|NAME\?|(?:REF|VALUE|NUM|NULL|SPILL|CALC|ERROR|WERT|BEZUG)!)|Err:\d{3})$/;
/** A control character other than a tab or a line break, or the mark of a letter that couldn't be decoded. */
const DAMAGED = /(?![\t\n\r])[\p{Cc}\ufffd]/u;
/** The first of them that a cell has separates its list. */
const LIST_SEPARATORS = ['|', '\n', ';', ','];

/** Throws `InvalidInputError` with a sentence about "it". */
export function valueOfCell(cell: unknown, facts: ColumnFacts, mark: DecimalMark | undefined): unknown {
  const { schema, kept, traits, initial } = facts;
  const form = formOf(schema);
  // Versions of Node may judge visible text differently, and kept code must load on all of them.
  const inner = innermost(form);
  const checked = inner.kind === 'text' && inner.isShown === true ? kept : schema;
  if (cell === undefined || cell === null || cell === '')
    return checked.parse(initial === undefined ? blank(facts, cell) : initial, 'it');
  if (typeof cell !== 'string') return checked.parse(cell, 'it');
  if (FORMULA_ERROR.test(cell))
    throw new InvalidInputError("it is a formula's error. Fix the formula, and export again");
  if (DAMAGED.test(cell))
    throw new InvalidInputError('it has a damaged or invisible character. Retype it, and save the file as UTF-8');
  return checked.parse(traits.includes('time') ? timeIn(cell) : valueIn(cell, form, mark), 'it');
}

/** Whether the cells of this column are single numbers. */
export function hasNumbers({ schema }: ColumnFacts): boolean {
  const form = formOf(schema);
  return isNumber(form.kind === 'optional' ? form.of : form);
}

function isNumber(form: Form): boolean {
  return form.kind === 'integer' || form === DECIMAL_FORM;
}

function innermost(form: Form): Form {
  return form.kind === 'optional' || form.kind === 'list' ? innermost(form.of) : form;
}

/** Returns the value of an empty cell in a column without a default. A missing JSON field is no empty cell. */
function blank({ schema, traits }: ColumnFacts, cell: unknown): unknown {
  const { kind } = formOf(schema);
  if (traits.includes('key')) throw new InvalidInputError('a key needs a value. Fill it in, or delete the row');
  if (cell === '' && kind === 'text') return '';
  if (cell === '' && kind === 'list') return [];
  throw new InvalidInputError('it needs a value. Fill it in, or give the column .optional or .default(value)');
}

function valueIn(cell: string, form: Form, mark: DecimalMark | undefined): unknown {
  if (form === DECIMAL_FORM) return decimalIn(cell, mark);
  switch (form.kind) {
    case 'integer':
      return numberIn(cell, mark);
    case 'optional':
      return valueIn(cell, form.of, mark);
    case 'text':
      return cell;
    case 'flag':
      return YES.test(cell) || (NO.test(cell) ? false : cell);
    case 'word': {
      const [alike, other] = form.words.filter((word) => word.toLowerCase() === cell.toLowerCase());
      return other === undefined ? (alike ?? cell) : cell;
    }
    case 'list':
      return cell.startsWith('[') ? jsonIn(cell) : partsOf(cell, form.of).map((part) => valueIn(part, form.of, mark));
    default:
      return jsonIn(cell);
  }
}

function partsOf(cell: string, of: Form): readonly string[] {
  const separator = LIST_SEPARATORS.find((each) => cell.includes(each)) ?? '|';
  if (separator === ',' && isNumber(of) && /\d,\d/.test(cell)) {
    throw new InvalidInputError('its comma can be part of a number. Write | between the numbers of a list');
  }
  return cell
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

function jsonIn(cell: string): unknown {
  try {
    return JSON.parse(cell);
  } catch {
    throw new InvalidInputError('it must be JSON, such as {"gold": 5} or ["axe", "rope"]');
  }
}

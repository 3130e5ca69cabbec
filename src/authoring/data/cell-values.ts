// Turns one cell of designers' data into a value of its column.
//
// `data-table.ts` calls it. A text is read as a spreadsheet wrote it, and any other JSON value must fit as it is,
// apart from flags as 1 and 0.
import { InvalidInputError } from '../../base/errors.ts';
import type { ColumnFacts } from '../../wire/columns.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import { decimalIn, integerIn, type Notation, timeIn } from './cell-numbers.ts';
import { DECIMAL_FORM } from './decimal.ts';

/** Spreadsheets write flags in the user's language. */
const YES = /^(?:true|yes|y|t|x|1|on|ja|wahr|waar|oui|vrai|s[iíì]|verdadero|verdadeiro|vero|prawda|истина)$/i;
const NO = /^(?:false|no|n|f|0|off|nein|nee|falsch|onwaar|non|faux|falso|fałsz|ложь)$/i;
/** Spreadsheets translate these too: `#REF!`, `#NOM?`, `#¡VALOR!`, `#ЗНАЧ!`. */
const FORMULA_ERROR = /^(?:#(?:[NН]\/[ABDД]|NV|[¡¿]?[A-ZÀ-ÞА-Я][A-ZÀ-ÞА-Я/0.]{2,}[!?])|Err:\d{3})$/;
/** A control character other than a tab or a line break, or the mark of a letter that couldn't be decoded. */
const DAMAGED = /(?![\t\n\r])[\p{Cc}\ufffd]/u;
/** The first of them that a cell has separates its list. */
const LIST_SEPARATORS = ['|', '\n', ';', ','];
/** These texts are also one number, such as 1,200,000 or 12,00,000. For a decimal, 0,5 and 1,200.5 are too. */
const WHOLE_WITH_COMMAS = /^[-+\u2212]?(?:[1-9]\d{0,2}(?:,\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3})(?:\.0+)?$/;
const ONE_DECIMAL_WITH_COMMAS =
  /^[-+\u2212]?(?:\d+,\d+|[1-9]\d{0,2}(?:\.\d{3})+,\d+|[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?)$/;

/** Throws `InvalidInputError` with a sentence about "it". */
export function valueOfCell(cell: unknown, facts: ColumnFacts, notation: Notation): unknown {
  const { schema, kept, traits, initial } = facts;
  const form = formOf(schema);
  // Versions of Node may judge visible text differently, and kept code must load on all of them.
  const inner = innermost(form);
  const checked = inner.kind === 'text' && inner.isShown === true ? kept : schema;
  if (cell === null && traits.includes('optional')) return null;
  if (cell === undefined || cell === null || cell === '')
    return checked.parse(initial === undefined ? blank(facts, cell) : initial, 'it');
  if (isDamaged(cell))
    throw new InvalidInputError('it has a damaged or invisible character. Retype it, and save the file as UTF-8');
  // Converters write a spreadsheet's count of days as a JSON number.
  if (typeof cell === 'number' && traits.includes('time')) return checked.parse(timeIn(String(cell)), 'it');
  if (typeof cell !== 'string') return checked.parse(withFlags(cell, form), 'it');
  if (FORMULA_ERROR.test(cell))
    throw new InvalidInputError("it is a formula's error. Fix the formula, and export again");
  return checked.parse(traits.includes('time') ? timeIn(cell) : valueIn(cell, form, notation), 'it');
}

/** Whether the cells of this column are single numbers. */
export function hasNumbers({ schema }: ColumnFacts): boolean {
  const form = formOf(schema);
  return isNumber(form.kind === 'optional' ? form.of : form);
}

function isDamaged(cell: unknown): boolean {
  if (typeof cell === 'string') return DAMAGED.test(cell);
  return typeof cell === 'object' && cell !== null && Object.values(cell).some(isDamaged);
}

function isNumber(form: Form): boolean {
  switch (form.kind) {
    case 'decimal':
    case 'integer':
      return true;
    case 'any':
      return form === DECIMAL_FORM;
    case 'text':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'list':
    case 'optional':
    case 'object':
      return false;
  }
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

function valueIn(cell: string, form: Form, notation: Notation): unknown {
  if (form === DECIMAL_FORM) return decimalIn(cell, notation.mark);
  switch (form.kind) {
    case 'integer':
      return integerIn(cell, notation);
    case 'decimal':
      if (cell.includes('%'))
        throw new InvalidInputError('it has a percent sign. Give the cells a number format, so that 15% reads 0.15');
      return decimalIn(cell, notation.mark);
    case 'optional':
      return valueIn(cell, form.of, notation);
    case 'text':
      return cell;
    case 'flag':
      return YES.test(cell) || (NO.test(cell) ? false : cell);
    case 'word': {
      const [alike, other] = form.words.filter((word) => word.toLowerCase() === cell.toLowerCase());
      return other === undefined ? (alike ?? cell) : cell;
    }
    case 'list':
      return cell.startsWith('[')
        ? withFlags(jsonIn(cell), form)
        : partsOf(cell, form.of).map((part) => valueIn(part, form.of, notation));
    case 'nothing':
    case 'object':
    case 'any':
      return withFlags(jsonIn(cell), form);
    default:
      return form satisfies never;
  }
}

function partsOf(cell: string, of: Form): readonly string[] {
  const separator = LIST_SEPARATORS.find((each) => cell.includes(each)) ?? '|';
  if (separator === ',' && isNumber(of) && mayJoinDigits(cell, of)) {
    throw new InvalidInputError('its comma can be part of a number. Write | between the numbers of a list');
  }
  if (!cell.includes(separator) && isNumber(of) && /\d \d/.test(cell)) {
    throw new InvalidInputError('its space can be part of a number. Write | between the numbers of a list');
  }
  const parts = cell.split(separator).map((part) => part.trim());
  // Leaving out a gap would move the later values to other positions.
  if (separator !== '\n' && parts.slice(0, -1).includes('')) {
    throw new InvalidInputError(`its list has an empty value. Fill it in, or delete the extra ${separator}`);
  }
  return parts.filter((part) => part !== '');
}

/** Whether a comma between two digits may be a decimal mark, or may group thousands. */
function mayJoinDigits(cell: string, of: Form): boolean {
  const runs = cell.split(/,\s+/).filter((run) => /\d,\d/.test(run));
  // A whole number may be written 1200,00. No designer parts numbers and their digits by the same bare comma.
  const pattern = of.kind === 'integer' ? WHOLE_WITH_COMMAS : ONE_DECIMAL_WITH_COMMAS;
  return runs.some((run) => pattern.test(run.trim()) || /,0\d/.test(run));
}

/** Many JSON files have flags as 1 and 0, at any depth. */
function withFlags(value: unknown, form: Form): unknown {
  if (form.kind === 'flag') return value === 1 || (value === 0 ? false : value);
  if (form.kind === 'optional') return withFlags(value, form.of);
  if (form.kind === 'list' && Array.isArray(value)) return value.map((each) => withFlags(each, form.of));
  if (form.kind !== 'object' || typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const inner = new Map(Object.entries(form.fields));
  const flagged = ([name, each]: [string, unknown]): [string, unknown] => {
    const field = inner.get(name);
    return [name, field === undefined ? each : withFlags(each, field)];
  };
  return Object.fromEntries(Object.entries(value).map(flagged));
}

function jsonIn(cell: string): unknown {
  try {
    return JSON.parse(cell);
  } catch {
    throw new InvalidInputError('it must be JSON, such as {"gold": 5} or ["axe", "rope"]');
  }
}

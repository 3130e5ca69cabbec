// Reads and writes JSON text (RFC 8259). .NET Standard 2.0 has no parser that works without reflection.
//
// `JsonValue` calls it. Numbers are read and written alike in every culture.
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace BlueMarble
{
    internal sealed class JsonText
    {
        // Deeper text would overflow the stack, and no game can catch that.
        private const int DepthMax = 200;
        private const string Escapes = "\"\\/bfnrt";
        private const string Escaped = "\"\\/\b\f\n\r\t";

        private readonly string _text;
        private int _at;

        private JsonText(string text)
        {
            _text = text;
        }

        private char Next => _at < _text.Length ? _text[_at] : '\0';

        public static JsonValue Parse(string text) => new JsonText(text ?? "").ReadAll(0);

        /// <summary>Reads one frame, or a list of frames. A frame may be as deep in a list as it may be alone.</summary>
        public static JsonValue ParseFrames(string text)
        {
            var reader = new JsonText(text ?? "");
            reader.SkipSpace();
            return reader.ReadAll(reader.Next == '[' ? -1 : 0);
        }

        /// <summary>JSON's null for a text that is no JSON.</summary>
        public static JsonValue ParseOrNull(string text)
        {
            try
            {
                return string.IsNullOrEmpty(text) ? JsonValue.Null : Parse(text);
            }
            catch (FormatException)
            {
                return JsonValue.Null;
            }
        }

        public static string Write(JsonValue value) => Write(new StringBuilder(), value, 0).ToString();

        private JsonValue ReadAll(int depth)
        {
            JsonValue value = ReadValue(depth);
            SkipSpace();
            if (_at < _text.Length) throw Expected("the end");
            return value;
        }

        private JsonValue ReadValue(int depth)
        {
            if (depth > DepthMax) throw Expected("fewer levels");
            if (Skip('{')) return ReadObject(depth);
            if (Skip('[')) return ReadList(depth);
            if (Next == '"') return ReadString();
            if (SkipWord("true")) return true;
            if (SkipWord("false")) return false;
            return SkipWord("null") ? JsonValue.Null : ReadNumber();
        }

        private JsonValue ReadObject(int depth)
        {
            JsonValue fields = JsonValue.Object();
            if (Skip('}')) return fields;
            do
            {
                string name = ReadString();
                Demand(':');
                fields.With(name, ReadValue(depth + 1));
            }
            while (Skip(','));
            Demand('}');
            return fields;
        }

        private JsonValue ReadList(int depth)
        {
            var items = new List<JsonValue>();
            if (Skip(']')) return JsonValue.Holding(items);
            do items.Add(ReadValue(depth + 1));
            while (Skip(','));
            Demand(']');
            return JsonValue.Holding(items);
        }

        private string ReadString()
        {
            Demand('"');
            StringBuilder unescaped = null;
            int from = _at;
            while (Next != '"')
            {
                if (Next < ' ') throw Expected("the end of a string");
                if (_text[_at++] != '\\') continue;
                unescaped = (unescaped ?? new StringBuilder()).Append(_text, from, _at - 1 - from).Append(ReadEscape());
                from = _at;
            }
            string rest = _text.Substring(from, _at++ - from);
            return unescaped == null ? rest : unescaped.Append(rest).ToString();
        }

        private char ReadEscape()
        {
            char letter = Next;
            int known = Escapes.IndexOf(letter);
            _at++;
            if (known >= 0) return Escaped[known];
            ushort unit = 0;
            bool isUnit = letter == 'u' && _at + 4 <= _text.Length &&
                ushort.TryParse(_text.Substring(_at, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out unit);
            if (!isUnit) throw Expected("an escape");
            _at += 4;
            return (char)unit;
        }

        private JsonValue ReadNumber()
        {
            int from = _at;
            if (Next == '-') _at++;
            if (Next == '0') _at++;
            else SkipDigits();
            int wholeEnd = _at;
            if (Next == '.')
            {
                _at++;
                SkipDigits();
            }
            if (Next == 'e' || Next == 'E')
            {
                _at++;
                if (Next == '+' || Next == '-') _at++;
                SkipDigits();
            }
            string digits = _text.Substring(from, _at - from);
            // Older runtimes round the last digit of a long double wrongly.
            if (_at == wholeEnd && long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole)) return whole;
            return double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? (JsonValue)number : JsonValue.Null;
        }

        private void SkipDigits()
        {
            int from = _at;
            while (Next >= '0' && Next <= '9') _at++;
            if (_at == from) throw Expected("a value");
        }

        private void SkipSpace()
        {
            while (Next == ' ' || Next == '\n' || Next == '\r' || Next == '\t') _at++;
        }

        private bool Skip(char sign)
        {
            SkipSpace();
            if (Next != sign) return false;
            _at++;
            return true;
        }

        private bool SkipWord(string word)
        {
            if (string.CompareOrdinal(_text, _at, word, 0, word.Length) != 0) return false;
            _at += word.Length;
            return true;
        }

        private void Demand(char sign)
        {
            if (!Skip(sign)) throw Expected(sign.ToString());
        }

        private FormatException Expected(string what) => new FormatException("This isn't JSON: expected " + what + " at character " + _at + ".");

        private static StringBuilder Write(StringBuilder text, JsonValue value, int depth)
        {
            if (depth > DepthMax) throw new FormatException("This JSON value contains itself, or has more than " + DepthMax + " levels.");
            string comma = "";
            switch (value.Kind)
            {
                case JsonKind.Bool:
                    return text.Append(value.AsBool ? "true" : "false");
                case JsonKind.Number:
                    return text.Append(value.IsWhole ? value.AsLong.ToString(CultureInfo.InvariantCulture) : value.AsDouble.ToString("R", CultureInfo.InvariantCulture));
                case JsonKind.String:
                    return Write(text, value.AsString);
                case JsonKind.List:
                    text.Append('[');
                    foreach (JsonValue item in value.Items)
                    {
                        Write(text.Append(comma), item, depth + 1);
                        comma = ",";
                    }
                    return text.Append(']');
                case JsonKind.Object:
                    text.Append('{');
                    foreach (KeyValuePair<string, JsonValue> field in value.Fields)
                    {
                        Write(Write(text.Append(comma), field.Key).Append(':'), field.Value, depth + 1);
                        comma = ",";
                    }
                    return text.Append('}');
                default:
                    return text.Append("null");
            }
        }

        // Half a surrogate pair is escaped: UTF-8 would silently change it, and so the world can refuse it.
        private static StringBuilder Write(StringBuilder text, string value)
        {
            text.Append('"');
            for (int at = 0; at < value.Length; at++)
            {
                char unit = value[at];
                if (char.IsSurrogatePair(value, at)) text.Append(unit).Append(value[++at]);
                else if (unit == '"' || unit == '\\') text.Append('\\').Append(unit);
                else if (unit < ' ' || char.IsSurrogate(unit)) text.Append("\\u").Append(((int)unit).ToString("x4", CultureInfo.InvariantCulture));
                else text.Append(unit);
            }
            return text.Append('"');
        }
    }
}

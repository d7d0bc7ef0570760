#!/bin/bash
# Decides what access a declared user keeps after changes by hand. It asks no server and reads no file.
#
# A user keeps what both the code and every process allow. Only a process that has applied the user's current
# line counts, so a changed password or declaration applies the user again. See valkey-acl.sh.
#
# Standard input has these lines:
#   category NAME, followed by its commands, one a line. The category `all` comes first
#   declared FINGERPRINT HASH user NAME RULE...   HASH is that of its password
#   earlier FINGERPRINT   of the same declaration in an earlier release. Only a lock-out under it counts
#   listing own|other|saved, followed by an ACL LIST. `saved` counts only where `own` does not
# Where several have another password, the last one counts.
#
# Prints a line for each declared user, with these fields separated by tabs:
#   NAME, FINGERPRINT
#   CHANGE   the first that holds of deleted, disabled, password, permissions and none
#   WIDER    1 if a listing also allows something that the code does not, otherwise 0
#   RULES    the user's rules for ACL SETUSER, unless it is deleted
decide_access() {
  LC_ALL=C awk -v record="$1" '
    # Splits rules into the fields of the user `id`. Selector 0 has the rules outside parentheses.
    # Patterns are listed by kind: keys to read (R), keys to write (W), and channels (&).
    function parse(id, text,   count, words, i, word, selector, closes, kinds) {
      off[id] = selectors[id] = selector = 0
      hashes[id] = databases[id] = ""
      clear(id, 0)
      count = split(text, words, " ")
      for (i = 1; i <= count; i++) {
        word = words[i]
        if (sub(/^\(/, "", word)) clear(id, selector = ++selectors[id])
        closes = selector && word ~ /^[+-]/ && sub(/\)$/, "", word)
        if (selector) source[id, selector] = source[id, selector] " " words[i]
        if (word == "off") off[id] = 1
        else if (word ~ /^#/ || word == "nopass") hashes[id] = hashes[id] " " word
        else if (word ~ /^(db=|resetdbs$)/) { if (!selector) databases[id] = " " word }
        else if (word ~ /^[+-]/) commands[id, selector] = commands[id, selector] " " tolower(word)
        else if (match(word, /^(&|~|%[RW]+~)/)) {
          kinds = word ~ /^~/ ? "RW" : substr(word, 1, RLENGTH)
          add_pattern(id, selector, kinds, substr(word, RLENGTH + 1))
        }
        if (closes) selector = 0
      }
    }
    function clear(id, selector,   kind) {
      commands[id, selector] = source[id, selector] = ""
      for (kind in KINDS) patterns[id, selector, kind] = ""
    }
    function add_pattern(id, selector, kinds, pattern,   kind) {
      for (kind in KINDS)
        if (index(kinds, kind)) patterns[id, selector, kind] = patterns[id, selector, kind] " " pattern
    }
    function has_word(list, word) {
      return index(list " ", " " word " ") > 0
    }

    # Whether the pattern `wide` matches all that `narrow` does. Only a star matches a wildcard.
    function covers(wide, narrow,   expression, i, c) {
      if (wide "" == narrow "") return 1
      gsub(/[*?]|\[[^]]*\]/, "\001", narrow)
      for (i = 1; i <= length(wide); i++) {
        c = substr(wide, i, 1)
        if (c == "*") c = ".*"
        else if (c == "?") c = "[^\001]"
        else if (match(substr(wide, i), /^\[\^?[A-Za-z0-9_]+\]/)) {
          c = substr(wide, i, RLENGTH)
          i += RLENGTH - 1
          sub(/^\[\^/, "[^\001", c)
        } else if (c ~ /[\\^]/) c = "\\" c
        else if (c !~ /[]A-Za-z0-9]/) c = "[" c "]"
        expression = expression c
      }
      return narrow ~ ("^" expression "$")
    }
    # Returns the patterns of `list` that one of `others` covers.
    function keep_covered(list, others,   count, each, total, other, i, j, kept) {
      count = split(list, each, " ")
      total = split(others, other, " ")
      for (i = 1; i <= count; i++)
        for (j = 1; j <= total; j++)
          if (covers(other[j], each[i])) { kept = kept " " each[i]; break }
      return kept ""
    }

    function set_command(rules, command, is_allowed,   count, each, i) {
      count = split(command in subcommands ? subcommands[command] : command, each, " ")
      for (i = 1; i <= count; i++) allowed[rules, each[i]] = is_allowed
    }
    function evaluate(rules,   count, each, i, name, total, member, j) {
      if (rules in evaluated) return
      evaluated[rules]
      count = split(rules, each, " ")
      for (i = 1; i <= count; i++) {
        name = substr(each[i], 2)
        # A rule such as +select|0 allows a command with one first argument.
        if (name ~ /\|/ && !(parent(name) in subcommands)) with_argument[name]
        total = split(name ~ /^@/ ? members[substr(name, 2)] : name, member, " ")
        for (j = 1; j <= total; j++) set_command(rules, member[j], each[i] ~ /^\+/)
      }
    }
    function parent(command) {
      sub(/\|.*/, "", command)
      return command
    }
    function allows(rules, command) {
      return allowed[rules, command] || (command in with_argument && allowed[rules, parent(command)])
    }
    # Returns a rule that denies each command that `rules` allow and `others` do not.
    function list_denials(rules, others,   count, each, i, command, found) {
      if ((rules, others) in denials) return denials[rules, others]
      evaluate(rules)
      evaluate(others)
      count = split(members["all"], each, " ")
      for (i = 1; i <= count; i++)
        if (allows(rules, each[i]) && !allows(others, each[i])) found = found " -" each[i]
      for (command in with_argument)
        if (allows(rules, command) && !allows(others, command)) found = found " -" parent(command)
      return denials[rules, others] = found ""
    }

    # Whether one selector of the user `other` allows all that this selector of the user `id` does.
    function is_within(id, selector, other,   i, kind, holds, own) {
      for (i = 0; i <= selectors[other]; i++) {
        holds = list_denials(commands[id, selector], commands[other, i]) == ""
        for (kind in KINDS) {
          own = patterns[id, selector, kind]
          if (keep_covered(own, patterns[other, i, kind]) != own) holds = 0
        }
        if (holds) return 1
      }
      return 0
    }
    function is_wider(   i) {
      for (i = 0; i <= selectors["running"]; i++) if (!is_within("running", i, "declared")) return 1
      return has_declared_password() && hashes["running"] != hashes["declared"]
    }
    function has_declared_password() {
      return has_word(hashes["running"], substr(hashes["declared"], 2)) || hashes["running"] == " nopass"
    }

    # Takes from the user `kept` all that the user `running` does not have.
    function narrow(   i, kind, own, theirs, both, lost) {
      if (off["running"]) off["kept"] = 1
      if (!has_declared_password()) hashes["kept"] = hashes["running"]
      if (databases["running"] != "") { databases["kept"] = databases["running"]; is_narrowed = 1 }
      for (i = 1; i <= selectors["kept"]; i++)
        if (!is_within("kept", i, "running")) { source["kept", i] = ""; is_narrowed = 1 }
      for (kind in KINDS) {
        own = patterns["kept", 0, kind]
        theirs = patterns["running", 0, kind]
        both = keep_covered(own, theirs)
        if (both == own) continue
        patterns["kept", 0, kind] = both keep_covered(theirs, own)
        is_narrowed = 1
      }
      own = commands["kept", 0]
      theirs = commands["running", 0]
      if ((lost = list_denials(own, theirs)) == "") return
      commands["kept", 0] = list_denials(theirs, own) == "" ? theirs : own lost
      is_narrowed = 1
    }
    function format_patterns(kind,   count, each, i, prefix, text) {
      count = split(patterns["kept", 0, kind], each, " ")
      for (i = 1; i <= count; i++) {
        prefix = kind == "&" ? "&" : "%" kind "~"
        if (kind != "&" && has_word(patterns["kept", 0, kind == "R" ? "W" : "R"], each[i])) prefix = "~"
        if (!(prefix == "~" && kind == "W") && !has_word(text, prefix each[i])) text = text " " prefix each[i]
      }
      return text
    }
    function format_kept(   i, text) {
      text = (off["kept"] ? "off" : "on") hashes["kept"] format_patterns("R") format_patterns("W")
      text = text " resetchannels" format_patterns("&") databases["kept"] commands["kept", 0]
      for (i = 1; i <= selectors["kept"]; i++) text = text source["kept", i]
      return text
    }

    function has_applied(listing, fingerprint,   count, each, i) {
      if (!((listing, record) in listed)) return 0
      count = split("#" fingerprint earlier[fingerprint], each, " ")
      for (i = 1; i <= count; i++) if (has_word(listed[listing, record], each[i])) return 1
      return 0
    }
    function decide(name, fingerprint, rules,   i, is_deleted, wider, change) {
      parse("declared", rules)
      parse("kept", rules)
      is_narrowed = wider = 0
      for (i = 1; i <= listings; i++) {
        if (!has_applied(i, fingerprint) || (origin[i] == "saved" && has_applied(own_listing, fingerprint))) continue
        if (!((i, name) in listed)) { is_deleted = 1; continue }
        parse("running", listed[i, name])
        if (is_wider()) wider = 1
        narrow()
      }
      if (is_deleted) change = "deleted"
      else if (off["kept"] > off["declared"]) change = "disabled"
      else if (hashes["kept"] != hashes["declared"]) change = "password"
      else change = is_narrowed ? "permissions" : "none"
      print name "\t" fingerprint "\t" change "\t" wider "\t" (is_deleted ? "" : format_kept())
    }
    function from_field(first,   i, text) {
      for (i = first; i <= NF; i++) text = text " " $i
      return text
    }

    BEGIN { KINDS["R"]; KINDS["W"]; KINDS["&"] }
    $1 == "category" && NF == 2 { category = $2; next }
    $1 == "declared" && NF > 1 {
      names[++users] = $5
      fingerprints[users] = $2
      declarations[users] = ($3 == "-" ? "" : "#" $3) from_field(6)
      next
    }
    $1 == "earlier" && NF == 2 { earlier[fingerprints[users]] = earlier[fingerprints[users]] " ~" $2; next }
    $1 == "listing" && NF == 2 { origin[++listings] = $2; if ($2 == "own") own_listing = listings; next }
    $1 == "user" && NF > 1 { listed[listings, $2] = from_field(3); next }
    NF == 1 {
      $0 = tolower($0)
      members[category] = members[category] " " $1
      if (category == "all" && /\|/) subcommands[parent($1)] = subcommands[parent($1)] " " $1
    }
    END { for (u = 1; u <= users; u++) decide(names[u], fingerprints[u], declarations[u]) }'
}

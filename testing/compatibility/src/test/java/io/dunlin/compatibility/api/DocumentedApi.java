package io.dunlin.compatibility.api;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.dunlin.compatibility.UserDocs;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reduces an API to the part that its user docs show. Names are compared without their package or parameters, which
 * errs toward keeping.
 *
 * <ol>
 *   <li>A type is promised if the docs name it, if a promised member has it in its signature, or if a promised type
 *       inherits a named member from it.
 *   <li>A member of such a type is promised if the docs name it.
 *   <li>A record's pattern, the completeness of a {@code switch} and the freedom to extend a type are promised only if
 *       the docs show that use. Every functional interface counts as extended.
 * </ol>
 */
final class DocumentedApi {
    private static final String MODULE = "module ";
    private static final String EXPORTS = "exports ";
    private static final String REQUIRES = "requires transitive ";
    private static final String SUPERTYPE = "is a ";
    private static final Pattern QUALIFIED_NAME = Pattern.compile("[\\w$]+(\\.[\\w$]+)+");

    private final UserDocs docs;
    private final ApiSurface whole;
    private final Map<String, List<Fact>> factsByType;
    private final Set<String> types = new HashSet<>();

    private DocumentedApi(ApiSurface whole, UserDocs docs) {
        this.docs = docs;
        this.whole = whole;
        this.factsByType = whole.promises().stream().collect(groupingBy(Fact::type));
        factsByType.keySet().stream().filter(this::isNamed).forEach(this::add);
    }

    static ApiSurface of(ApiSurface whole, UserDocs docs) {
        var documented = new DocumentedApi(whole, docs);
        Set<Fact> promises =
                whole.promises().stream().filter(documented::isPromised).collect(toSet());
        Set<Demand> demands = whole.demands().stream()
                .filter(demand -> promises.contains(demand.premise()))
                .collect(toSet());
        return new ApiSurface(promises, promises, demands);
    }

    private void add(String type) {
        if (!types.add(type)) {
            return;
        }
        for (Fact fact : factsOf(type)) {
            if (isOfNamedMember(fact)) {
                typesIn(fact.member() + " " + fact.detail()).forEach(this::add);
            } else if (fact.member().isEmpty() && fact.detail().startsWith(SUPERTYPE)) {
                typesIn(fact.detail())
                        .filter(parent -> factsOf(parent).stream().anyMatch(this::isOfNamedMember))
                        .forEach(this::add);
            }
        }
    }

    private List<Fact> factsOf(String type) {
        return factsByType.getOrDefault(type, List.of());
    }

    /** Returns the API's own types that a text mentions. */
    private Stream<String> typesIn(String text) {
        return QUALIFIED_NAME.matcher(text).results().map(MatchResult::group).filter(factsByType::containsKey);
    }

    private boolean isNamed(String type) {
        return !type.startsWith(MODULE)
                && Stream.of(type.substring(type.lastIndexOf('.') + 1).split("\\$", -1))
                        .allMatch(docs::hasIdentifier);
    }

    private boolean isOfNamedMember(Fact fact) {
        if (fact.member().startsWith("new(")) {
            return docs.matches("new [\\w.]*\\b" + simpleName(fact.type()) + "[(<]");
        }
        return !fact.member().isEmpty() && docs.hasIdentifier(memberName(fact));
    }

    private boolean isPromised(Fact fact) {
        String type = fact.type();
        String detail = fact.detail();
        if (type.startsWith(MODULE)) {
            return isPromisedOfModule(fact);
        }
        if (!types.contains(type) || (!fact.member().isEmpty() && !isOfNamedMember(fact))) {
            return false;
        }
        if (detail.equals(ApiSurface.RECORD) || detail.startsWith("is taken apart as ")) {
            return docs.matches("(case|instanceof) [\\w.]*\\b" + simpleName(type) + "(<[^>]*>)?\\(");
        }
        return switch (detail) {
            case ApiSurface.ENUM, ApiSurface.SEALED -> isSwitchedOver(type);
            case ApiSurface.EXTENSIBLE, "can be overridden", "has a body" -> isExtended(type);
            case "can be made with new" -> isOfNamedMember(new Fact(type, "new()", ""));
            default -> typesIn(detail).allMatch(types::contains);
        };
    }

    private boolean isPromisedOfModule(Fact fact) {
        String detail = fact.detail();
        if (detail.startsWith(EXPORTS)) {
            String name = detail.substring(EXPORTS.length());
            return types.stream().anyMatch(type -> type.equals(name + type.substring(type.lastIndexOf('.'))));
        }
        String required = detail.replace(REQUIRES, MODULE);
        return exportsAPromisedType(fact.type())
                && (!factsByType.containsKey(required) || exportsAPromisedType(required));
    }

    private boolean exportsAPromisedType(String module) {
        return factsOf(module).stream().anyMatch(fact -> fact.detail().startsWith(EXPORTS) && isPromisedOfModule(fact));
    }

    private boolean isSwitchedOver(String type) {
        return demandsOf(type)
                .map(fact -> fact.member().isEmpty() ? simpleName(fact.detail()) : memberName(fact))
                .anyMatch(name -> docs.matches("case [\\w.]*\\b" + name + "\\b"));
    }

    private boolean isExtended(String type) {
        String name = "[\\w.]*\\b" + simpleName(type) + "\\b";
        return demandsOf(type).count() == 1
                || docs.matches("(implements|extends) " + name + "|new " + name + "\\([^)]*\\) \\{");
    }

    private Stream<Fact> demandsOf(String type) {
        return whole.demands().stream()
                .map(Demand::fact)
                .filter(fact -> fact.type().equals(type));
    }

    private static String simpleName(String type) {
        return type.replaceFirst(".*[.$]", "");
    }

    private static String memberName(Fact fact) {
        return fact.member().replaceFirst("^field |\\(.*", "");
    }
}

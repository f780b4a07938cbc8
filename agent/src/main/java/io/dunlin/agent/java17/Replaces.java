package io.dunlin.agent.java17;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a replacement for Java 17.
 *
 * <ul>
 *   <li>A public class replaces the given types. It declares those of their members that are in use.
 *   <li>A public static method replaces the method of the given type that has the same name and parameters. For an
 *       instance method, its first parameter has the given type. It also applies to subtypes that lack the method in Java
 *       17, and ignores whether they override it.
 *   <li>A public static method named {@code create} replaces the constructor that has the same parameters.
 * </ul>
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@interface Replaces {
    Class<?>[] value();
}

package io.dunlin.classfiles;

import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SUPER;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * One class for the lambdas of a package that implement the same interface. A class for each lambda would take longer to
 * load, and add megabytes to the jar. The class is equivalent to this one:
 *
 * <pre>{@code
 * final class Lambdas$Function implements Function {
 *     static final Function instance0 = new Lambdas$Function(0); // A lambda that captures nothing is a constant.
 *     private final int id;
 *     private final Object L0;
 *
 *     static Function capture(Object value, int id) { ... }
 *
 *     public Object apply(Object argument) {
 *         switch (id) {
 *             case 0: return ((Peer) argument).name();
 *             default: return Peers.lambda$find$0((String) L0, (Peer) argument);
 *         }
 *     }
 * }
 * }</pre>
 */
final class LambdaGroup {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final String ID = "id";
    private static final String CONSTANT = "instance";
    private static final String FACTORY = "capture";

    private final Type self;
    private final Type implemented;
    private final Method method;
    private final List<Lambda> lambdas = new ArrayList<>();

    LambdaGroup(String name, Type implemented, Method method) {
        this.self = Type.getObjectType(name);
        this.implemented = implemented;
        this.method = method;
    }

    String name() {
        return self.getInternalName();
    }

    /** Adds a lambda, and returns the instructions that replace its call site. They need one more stack slot. */
    InsnList add(Lambda lambda) {
        if (!lambdas.contains(lambda)) {
            lambdas.add(lambda);
        }
        int id = lambdas.indexOf(lambda);
        var code = new InsnList();
        if (lambda.captured().isEmpty()) {
            code.add(new FieldInsnNode(Opcodes.GETSTATIC, name(), CONSTANT + id, implemented.getDescriptor()));
        } else {
            code.add(new IntInsnNode(Opcodes.SIPUSH, id));
            String factory = withId(FACTORY, implemented, fieldTypes(lambda)).getDescriptor();
            code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, name(), FACTORY, factory, false));
        }
        return code;
    }

    byte[] toClassFile() {
        var type = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        String[] interfaces = {implemented.getInternalName()};
        type.visit(
                Opcodes.V25, ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC, name(), null, OBJECT.getInternalName(), interfaces);
        Set<List<Type>> shapes = new LinkedHashSet<>();
        Map<String, Type> fields = new LinkedHashMap<>(Map.of(ID, Type.INT_TYPE));
        for (Lambda lambda : lambdas) {
            List<Type> shape = fieldTypes(lambda);
            shapes.add(shape);
            for (int i = 0; i < shape.size(); i++) {
                fields.put(fieldName(shape, i), shape.get(i));
            }
        }
        fields.forEach(
                (name, field) -> type.visitField(ACC_PRIVATE | ACC_FINAL, name, field.getDescriptor(), null, null));
        for (List<Type> shape : shapes) {
            writeConstructor(type, shape);
            if (shape.isEmpty()) {
                writeConstants(type);
            } else {
                writeFactory(type, shape);
            }
        }
        writeMethod(type);
        return type.toByteArray();
    }

    private void writeConstructor(ClassWriter type, List<Type> shape) {
        var code = new GeneratorAdapter(ACC_PRIVATE, constructor(shape), null, null, type);
        code.loadThis();
        code.invokeConstructor(OBJECT, Method.getMethod("void <init>()"));
        for (int i = 0; i < shape.size(); i++) {
            code.loadThis();
            code.loadArg(i);
            code.putField(self, fieldName(shape, i), shape.get(i));
        }
        code.loadThis();
        code.loadArg(shape.size());
        code.putField(self, ID, Type.INT_TYPE);
        code.returnValue();
        code.endMethod();
    }

    private void writeConstants(ClassWriter type) {
        var code = new GeneratorAdapter(ACC_STATIC, Method.getMethod("void <clinit>()"), null, null, type);
        for (int id = 0; id < lambdas.size(); id++) {
            if (lambdas.get(id).captured().isEmpty()) {
                type.visitField(ACC_STATIC | ACC_FINAL, CONSTANT + id, implemented.getDescriptor(), null, null);
                code.newInstance(self);
                code.dup();
                code.push(id);
                code.invokeConstructor(self, constructor(List.of()));
                code.putStatic(self, CONSTANT + id, implemented);
            }
        }
        code.returnValue();
        code.endMethod();
    }

    private void writeFactory(ClassWriter type, List<Type> shape) {
        var code = new GeneratorAdapter(ACC_STATIC, withId(FACTORY, implemented, shape), null, null, type);
        code.newInstance(self);
        code.dup();
        code.loadArgs();
        code.invokeConstructor(self, constructor(shape));
        code.returnValue();
        code.endMethod();
    }

    private void writeMethod(ClassWriter type) {
        MethodVisitor raw = type.visitMethod(ACC_PUBLIC, method.getName(), method.getDescriptor(), null, null);
        var code = new GeneratorAdapter(ACC_PUBLIC, method, raw);
        Label[] cases = new Label[lambdas.size()];
        Arrays.setAll(cases, id -> new Label());
        code.loadThis();
        code.getField(self, ID, Type.INT_TYPE);
        code.visitTableSwitchInsn(0, cases.length - 1, cases[cases.length - 1], cases);
        for (int id = 0; id < cases.length; id++) {
            code.mark(cases[id]);
            raw.visitFrame(Opcodes.F_SAME, 0, null, 0, null); // The adapter accepts only expanded frames.
            Lambda lambda = lambdas.get(id);
            List<Type> shape = fieldTypes(lambda);
            lambda.writeBody(code, index -> {
                code.loadThis();
                code.getField(self, fieldName(shape, index), shape.get(index));
            });
        }
        code.endMethod();
    }

    private static Method constructor(List<Type> shape) {
        return withId("<init>", Type.VOID_TYPE, shape);
    }

    private static Method withId(String name, Type result, List<Type> shape) {
        var parameters = new ArrayList<>(shape);
        parameters.add(Type.INT_TYPE);
        return new Method(name, result, parameters.toArray(Type[]::new));
    }

    /** References are stored as objects, so that lambdas share fields and constructors. */
    private static List<Type> fieldTypes(Lambda lambda) {
        return lambda.captured().stream()
                .map(type -> Lambda.isReference(type) ? OBJECT : type)
                .toList();
    }

    private static String fieldName(List<Type> shape, int index) {
        return shape.get(index).getDescriptor().substring(0, 1) + index;
    }
}
